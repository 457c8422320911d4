/** What a source of discovery tells membership. A source only says what it sees. */
import type { Address, NodeId } from '../../core/index.ts';

/** All that a source shows at present. Pass the same object again if nothing has changed. */
export interface Report {
  /** Where members may be. May include this node. */
  readonly addresses: readonly Address[];
  /** The entries, if processes write their own. Default: one process at each address. */
  readonly entries?: readonly ListedProcess[] | undefined;
  /** The names that may have more addresses. */
  readonly gaps?: readonly Gap[] | undefined;
  /** True if members may run elsewhere, and find a restarted cluster only at these addresses. */
  readonly isFixed?: boolean | undefined;
  /** True if `addresses` has every process of a one-machine cluster, oldest first. */
  readonly isLocal?: boolean | undefined;
}

export interface Gap {
  readonly name: string;
  /** `absent` is an answer, such as NXDOMAIN. `failed` is none, such as a timeout. */
  readonly lookup: 'pending' | 'failed' | 'absent';
}

/** What a source says of a process. Guests are left out. */
export interface ListedProcess {
  readonly address: Address;
  /** Names the process in its source. Default: its `nodeId`, or else its address. */
  readonly id?: string | undefined;
  readonly nodeId?: NodeId | undefined;
  readonly pid?: number | undefined;
  /** True if it started before this node. Once is enough. */
  readonly isEarlier: boolean;
  /** True if its socket on this machine has just accepted. */
  readonly accepts?: boolean;
  /** Changes with each renewal of its entry. */
  readonly version?: string;
  /** Lifetime of an entry, if every process renews its own each time it reads the source. */
  readonly expiryMs?: number | undefined;
}

/** `refused` includes a connection that the other side has closed. */
export type PortResult = 'open' | 'refused' | 'silent';
