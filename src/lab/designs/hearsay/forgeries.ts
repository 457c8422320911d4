/** Messages of a member with modified code. Each contains {@link FORGED}, so audits find it. */
import { makeMemberInfo, NO_ACCUSERS } from '../../../membership/members/member-info.ts';
import type { Book, Proof, Status } from '../../../core/index.ts';
import { withProofs } from '../../../cluster/protocol/feature-set.ts';
import { Signer } from '../../../membership/identity/signer.ts';
import { bindNodeId, type ItemStatement } from '../../../membership/identity/statements.ts';
import { encodeCertificate, FULL_ROLE, type Role } from '../../../membership/trust/certificate.ts';
import { NO_RANGE } from '../../../features/kit/fan-out-tree.ts';
import { simulatedIdentity } from '../../../membership/trust/simulated-identity.ts';
import type { HearsayEnv, HearsayMessage } from '../../../cluster/protocol/features.ts';
import type { HearsayProtocol } from '../../../cluster/protocol/protocol.ts';
import type { Member } from '../../../membership/contract/events.ts';
import { makePublishedEvent } from '../../../features/topics/events/published-event.ts';
import { pureCrypto } from '../../../sim/sha256.ts';

export const FORGED = 'forged by a member';
const FORGED_ID = '1'.repeat(16);
const EXCESS_ID = '2'.repeat(16);
const NO_ROLE: Role = { publish: [], write: [], evict: false };
const CONTENT = {
  key: FORGED,
  value: { kind: 'bytes', bytes: Uint8Array.of(1) },
  ageMs: 0,
} as const;

type Forgery = (author: Member, wallMs: number) => HearsayMessage;

/** Data in the name of another member. */
const IMPERSONATIONS = {
  member: (author) => update(author, 'alive'),
  leave: (author) => update(author, 'left'),
  state: ({ nodeId: owner }) => ({
    type: 'data-gossip',
    entries: [{ type: 'state', owner, version: 1, ...CONTENT }],
  }),
  map: ({ nodeId: by }, wallMs) => ({
    type: 'data-gossip',
    entries: [{ type: 'map', stamp: { wallMs, count: 0, by }, ...CONTENT }],
  }),
  event: ({ name }) => firstEvent(name, FORGED_ID),
  query: ({ name: asker, nodeId: id }) => {
    const question = { id, asker, name: FORGED, payload: CONTENT.value.bytes, where: {} };
    const timing = { remainingMs: 1000, spreadMs: 0, acknowledge: false };
    return { type: 'query', ...question, ...timing, ...NO_RANGE };
  },
} satisfies Record<string, Forgery>;

/** Data with a correct signature, but beyond the role in the certificate. */
const EXCESSES: Readonly<Record<string, Forgery>> = {
  write: IMPERSONATIONS.map,
  publish: ({ name }) => firstEvent(name, EXCESS_ID),
  evict: (member) => update(member, 'evicted'),
};

const FORGERIES: Readonly<Record<string, Forgery>> = { ...IMPERSONATIONS, ...EXCESSES };
export const FORGERY_KINDS: readonly string[] = Object.keys(FORGERIES);

/**
 * Sends a forgery to all other members twice: with the certificate of this node, and with that of
 * the victim.
 *
 * @param argument `kind=victim`
 */
export function forge(protocol: HearsayProtocol, env: HearsayEnv, argument = ''): void {
  const [kind = '', name = ''] = argument.split('=');
  const { self } = protocol;
  const victim = protocol.member(name);
  if (victim === undefined || name === self.name) return;
  const subject = kind === 'write' || kind === 'publish' ? self : victim;
  const forgery = FORGERIES[kind]!(subject, Math.max(0, Math.floor(env.wallMs)));
  const identity = simulatedIdentity(self.name, { role: kind in EXCESSES ? NO_ROLE : FULL_ROLE });
  const signer = new Signer(identity, self.name, { book: bookOf(victim), crypto: pureCrypto });
  const borrowed = encodeCertificate(simulatedIdentity(name).certificate!);
  for (const certificate of [signer.certificate, borrowed]) {
    const proofOf = (item: ItemStatement): Proof => ({ ...signer.sign(item), certificate });
    const message =
      protocol.grant === undefined ? forgery : (withProofs(forgery, proofOf) as HearsayMessage);
    for (const { peer, status } of protocol.members()) {
      if (status === 'alive' && peer !== self.peer) env.send(peer, message);
    }
  }
}

/** True if the instance has really signed an event beyond its role. An id ends with a hash. */
export function hasExceededRole(nodeId: string): boolean {
  return nodeId.startsWith(EXCESS_ID.slice(0, 8));
}

/** The first event of an earlier instance, because the next number of this one is unknown. */
function firstEvent(name: string, id: string): HearsayMessage {
  const origin = { name, nodeId: bindNodeId(name, id) };
  const content = { topic: FORGED, key: FORGED, body: CONTENT.value.bytes, trace: undefined };
  const event = makePublishedEvent({ seq: 1, form: 'whole', format: 'bytes', ...content });
  return { type: 'topic-page', ranges: [], runs: [{ origin, events: [event] }] };
}

function update(member: Member, status: Status): HearsayMessage {
  const { counter, start } = member;
  const version = { generation: start, firstGeneration: start, incarnation: counter + 1 };
  const tags = { [FORGED]: '' };
  const info = makeMemberInfo({ ...member, ...version, tags, slot: -1, bytes: INFO_BYTES_MAX });
  return { type: 'gossip', updates: [{ info, status, accusers: NO_ACCUSERS, ageMs: 0 }] };
}

/** An address book with one route. */
function bookOf({ address, nodeId, peer }: Member): Book {
  return {
    peer: () => peer,
    anyoneAt: () => peer,
    addressOf: () => address,
    nodeIdOf: () => nodeId,
  };
}

/** With the longest name and the forged tag. */
const INFO_BYTES_MAX = 200;
