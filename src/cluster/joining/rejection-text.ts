import { IDENTITY_FAULTS } from '../../membership/trust/identity-faults.ts';

/** Explains why input was rejected. */
export function rejectionText(reason: string, detail?: string): string {
  if (detail !== undefined) return `${rejectionText(reason)}; OpenSSL says "${detail}"`;
  const faults: Readonly<Record<string, string>> = IDENTITY_FAULTS;
  const [, ofAuthor, fault = ''] = /^identity-(author-)?(.*)/.exec(reason) ?? [];
  const text = REASONS[reason] ?? faults[fault] ?? 'invalid input';
  return ofAuthor === undefined ? text : `it passed on data of another member, for which ${text}`;
}

const INVALID = 'not a valid packet or frame';
const LATER_RELEASE = 'of an unknown kind, perhaps from a later release';
const INVALID_START = 'an invalid start of a conversation';

/** `docs/reference/security.md` has the same reasons. */
const REASONS: Readonly<Record<string, string>> = {
  plain: 'not encrypted, but this node has a key',
  key: 'encrypted with a key that this node does not have',
  auth: 'modified or reordered in transit, or not from the address or cluster it claims',
  'wrong-key': 'a reply from a node with a different key, or no key',
  'wrong-cluster': 'from a cluster with a different name',
  replay: 'a repeated packet',
  late: 'a packet too old to check',
  reflected: "one of this node's own packets",
  'own-address': 'it advertises the address of this node, so set `advertise` there',
  length: INVALID,
  checksum: INVALID,
  header: INVALID,
  version: LATER_RELEASE,
  kind: LATER_RELEASE,
  message: 'a message that cannot be decoded, perhaps from a later release',
  'start-in-future': 'about a member whose clock is more than a day ahead',
  greeting: INVALID_START,
  'gone-answer': INVALID_START,
  open: INVALID_START,
  unopened: 'a connection with no handshake, from an overloaded process or another program',
  gone: INVALID_START,
  inflate: 'compressed data that is damaged, or larger than a message',
  stalled: 'a frame that took longer than ten seconds',
  cut: 'the connection ended in the middle of a frame',
  unknown: 'too many simultaneous packets or connections from new senders',
  connections: 'a connection beyond the limit',
  source: 'a packet from port 0',
  'tls-expired': "its TLS certificate has expired, or this node's clock is wrong",
  'tls-not-yet-valid': "its TLS certificate is not valid yet, or this node's clock is wrong",
  'tls-untrusted':
    'it has no TLS certificate for server and client from an authority that this node trusts',
  'tls-refused': "it closed the stream, probably because of this node's TLS certificate",
  'tls-handshake': 'the TLS handshake failed, probably because it does not use TLS',
  'tls-unexpected': 'it uses TLS, but this node does not',
};

export const REJECTION_REASONS: readonly string[] = Object.keys(REASONS);
