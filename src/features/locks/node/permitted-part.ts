/** With identities, a node whose role covers only some locks neither votes nor leads. */
import { ANYONE, type Peer } from '../../../core/index.ts';
import type { LockEnv, LockMessage } from '../contract/env.ts';
import type { LocalNode } from './local-node.ts';
import type { Change } from '../contract/messages.ts';
import { NO_RECORD } from '../contract/voter-record.ts';

/** Returns what counts of a message, if anything. */
export function permittedPart(
  env: LockEnv,
  { members, term: ownTerm }: LocalNode,
  from: Peer,
  message: LockMessage,
): LockMessage | undefined {
  if (members.permits(env, from, '*')) return message;
  // The role of a node is unknown until it is a member.
  if (members.nameOf(members.book.nodeIdOf(from)) === undefined) return undefined;
  const term = Math.min(message.term, ownTerm);
  const permitsAll = (names: readonly string[]): boolean =>
    names.every((name) => members.permits(env, from, name));
  switch (message.type) {
    case 'lock-ack':
    case 'lock-notice':
      return undefined;
    case 'lock-answer':
      return {
        ...message,
        term,
        mayVote: false,
        seat: ANYONE,
        leader: undefined,
        record: NO_RECORD,
      };
    case 'lock-ask':
      if (!message.isVote) return { ...message, term, record: NO_RECORD };
      break;
    case 'lock-sync':
      return { ...message, term, mayVote: false };
    case 'lock-request':
      if (permitsAll(message.parcel.items.flatMap(namesOf))) return { ...message, term };
      break;
    default:
  }
  members.reject(env, from);
  return undefined;
}

function namesOf(change: Change): readonly string[] {
  if (change.type === 'job') return [change.key];
  return change.type === 'acquire' ? change.names : [];
}
