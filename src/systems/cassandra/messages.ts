import type { Address, Peer } from '../../core/index.ts';
import type { CommonEvent } from '../member-event.ts';

/** State of one node. Each change that it makes increments the version. */
export interface EndpointState {
  /** Address of the node, which identifies it in this protocol. */
  readonly address: Address;
  /** Start time of the instance in whole seconds since 1970. */
  readonly generation: number;
  /** Version of the heartbeat. */
  readonly heartbeat: number;
  readonly details: EndpointDetails;
}

/** The application states, which rarely change. */
export interface EndpointDetails {
  readonly name: string;
  readonly peer: Peer;
  readonly status: EndpointStatus;
  readonly version: number;
}

export type EndpointStatus = 'normal' | 'left';

/** The latest version that a node has of an endpoint. Also used to request newer ones. */
export interface Digest {
  readonly address: Address;
  readonly generation: number;
  readonly version: number;
}

/** The changed parts of a state. */
export interface StateUpdate extends Omit<EndpointState, 'details'> {
  /** Undefined if they did not change. */
  readonly details: EndpointDetails | undefined;
}

export type CassandraMessage =
  /** Starts a round. A list without digests asks for all states (the shadow round). */
  | { readonly type: 'syn'; readonly digests: readonly Digest[] }
  | {
      readonly type: 'ack';
      /** States that the receiver should send. */
      readonly requests: readonly Digest[];
      readonly states: readonly StateUpdate[];
    }
  | { readonly type: 'ack2'; readonly states: readonly StateUpdate[] }
  /** Asks a node that seems to be back, and its answer. */
  | { readonly type: 'echo' }
  | { readonly type: 'echo-reply' };

export type CassandraEvent = CommonEvent;
export const VERSION_MAX = 2 ** 31 - 1;

/** Version of the latest change of a state. */
export function versionOf({ heartbeat, details }: EndpointState): number {
  return Math.max(heartbeat, details.version);
}

export function digestOf(state: EndpointState): Digest {
  const { address, generation } = state;
  return { address, generation, version: versionOf(state) };
}

/** The parts of a state that are newer than a version. */
export function updateAfter(state: EndpointState, version: number): StateUpdate {
  return { ...state, details: state.details.version > version ? state.details : undefined };
}
