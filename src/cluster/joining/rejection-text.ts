import { IDENTITY_FAULTS } from '../../membership/trust/identity-faults.ts';

/** Explains why input was rejected. */
export function rejectionText(reason: string, detail?: string): string {
  if (detail !== undefined) return `${rejectionText(reason)}; OpenSSL says "${detail}"`;
  const faults: Readonly<Record<string, string>> = IDENTITY_FAULTS;
  const [, ofAuthor, fault = ''] = /^identity-(author-)?(.*)/.exec(reason) ?? [];
  const text = REASONS[reason] ?? faults[fault] ?? 'invalid input';
  return ofAuthor === undefined ? text : `it forwarded another member's data, but ${text}`;
}

const INVALID = 'not a valid packet or frame';
const LATER_RELEASE = 'an unknown kind of input, perhaps from a later release';
const INVALID_START = 'an invalid handshake';

/** `docs/guide/security.md` has the same reasons. */
const REASONS: Readonly<Record<string, string>> = {
  plain: 'not encrypted, but this node has a key',
  key: 'encrypted with a key that this node does not have',
  auth: 'modified or reordered in transit, or not from the address or cluster it claims',
  'wrong-key': 'a reply from a node that shares no key with this one',
  'wrong-cluster': 'from a cluster with a different name',
  replay: 'a duplicate or replayed packet',
  late: 'a packet too old to check for replay',
  reflected: "one of this node's own packets",
  'own-address': 'it advertises the same address as this node: set `advertise` on that node',
  length: INVALID,
  checksum: INVALID,
  header: INVALID,
  version: LATER_RELEASE,
  kind: LATER_RELEASE,
  message: 'a message that cannot be decoded, perhaps from another release',
  'start-in-future': 'an update about a member whose clock is more than a day ahead',
  greeting: INVALID_START,
  'gone-answer': INVALID_START,
  open: INVALID_START,
  unopened: 'a connection with no handshake, from an overloaded process or another program',
  gone: INVALID_START,
  inflate: 'compressed data that is damaged, or exceeds the message size limit',
  stalled: 'a frame that took more than ten seconds to arrive',
  cut: 'the connection ended in the middle of a frame',
  unknown: 'too many simultaneous packets or connections from new senders',
  connections: 'too many connections',
  source: 'a packet from port 0',
  'tls-expired': "its TLS certificate has expired, or this node's clock is wrong",
  'tls-not-yet-valid': "its TLS certificate is not valid yet, or this node's clock is wrong",
  'tls-untrusted':
    'its TLS certificate is missing, untrusted, or not valid for both server and client use',
  'tls-refused': "it closed the connection, probably because of this node's TLS certificate",
  'tls-handshake': 'the TLS handshake failed, probably because it does not use TLS',
  'tls-unexpected': 'it uses TLS, but this node does not',
};

export const REJECTION_REASONS: readonly string[] = Object.keys(REASONS);
