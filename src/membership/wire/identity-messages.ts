import type { IdentityFault } from '../trust/identity-faults.ts';

export type IdentityMessage = SignedMessage | IdentityRefusal;

/** Wraps another message and its items' proofs, signed by the sender for one receiver. */
export interface SignedMessage {
  readonly type: 'signed';
  /** True if the sender knows only the receiver's address. */
  readonly isForAnyone: boolean;
  /** Empty if the receiver probably has it. */
  readonly certificate: Uint8Array;
  readonly signature: Uint8Array;
  readonly body: Uint8Array;
}

/** Says why a message was dropped. Unsigned, because the receiver may trust different keys. */
export interface IdentityRefusal {
  readonly type: 'identity-refusal';
  readonly fault: IdentityFault;
}
