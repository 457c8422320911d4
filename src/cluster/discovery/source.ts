import type { Address, HearsayError } from '../../core/index.ts';
import type { Report } from '../../membership/discovery/report.ts';

/** Shows where the other processes are. It decides nothing, and sets no timer for its reads. */
export interface Source {
  /** For people, such as "the seeds function". */
  readonly name: string;
  /** Time until the first read. Default: none. */
  readonly firstWaitMs?: number;
  /** True if a read costs so little that a leaving node may ask for another. */
  readonly isCheap?: boolean;
  /** Calls `report` when it has seen something, even after it has returned. Never rejects. */
  read(report: (report: Report) => void): Promise<void> | void;
  /** Time until the next read. */
  waitMs(): number;
  /** Called after the sockets are closed. Never rejects. */
  close?(): Promise<void>;
}

/** A join in progress, which needs to know what the sources say in order to explain a failure. */
export interface SourceListener {
  /** @param why undefined if the seed has all its addresses */
  handleLookup(seed: string, why: string | undefined): void;
  handleAddresses(source: string, addresses: readonly Address[]): void;
  /** The seeds function has failed. */
  handleFailure(error: HearsayError): void;
}
