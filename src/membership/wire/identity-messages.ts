import type { IdentityFault } from '../trust/identity-faults.ts';

export type IdentityMessage = SignedMessage | IdentityRefusal;

/** Any other message with the proofs of its items, signed by its sender for one receiver. */
export interface SignedMessage {
  readonly type: 'signed';
  /** True if the sender knows only the address of the receiver. */
  readonly isForAnyone: boolean;
  /** Empty if the receiver probably has it. */
  readonly certificate: Uint8Array;
  readonly signature: Uint8Array;
  readonly body: Uint8Array;
}

/** Reason why a message was dropped. Not signed, because the receiver may trust other keys. */
export interface IdentityRefusal {
  readonly type: 'identity-refusal';
  readonly fault: IdentityFault;
}
