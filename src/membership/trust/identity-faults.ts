/** Reasons to reject an identity or its data. Don't reorder: the index is sent on the wire. */
export const IDENTITY_FAULTS = {
  missing: 'the sender has no identity, but the receiver requires one',
  unexpected: 'the sender has an identity, but the receiver does not use identities',
  unknown: "the receiver has not seen the sender's certificate yet",
  untrusted: 'the key is neither on the allow list nor certified by a trusted authority',
  'other-key': 'the allow list has a different key for this name',
  revoked: 'the key or its authority is revoked',
  expired: 'the certificate has expired, or a clock is ahead',
  'not-yet-valid': 'the certificate is not valid yet, or a clock is behind',
  forged: 'the signature does not match the author',
  role: "the author's role does not allow this",
  malformed: 'a signed message cannot be decoded, perhaps from another release',
  retired: 'the key or its authority is past its `until` date in the trust file',
} as const;

export type IdentityFault = keyof typeof IDENTITY_FAULTS;

/**
 * Returns the reason used to count and report rejected input. A bad key gets a separate reason if
 * it belongs to an item's author, because the sender may not be at fault.
 */
export function rejectionReason(fault: IdentityFault, isSender: boolean): string {
  const isOfAuthor = !isSender && !FAULTS_OF_DATA.includes(fault);
  return `identity-${isOfAuthor ? 'author-' : ''}${fault}`;
}

const FAULTS_OF_DATA: readonly IdentityFault[] = ['forged', 'role', 'malformed'];
