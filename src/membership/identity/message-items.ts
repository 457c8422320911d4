/** Finds the items in a message that need a proof: member updates, entries, events, a query. */
import type { Entry } from '../../features/state/entry.ts';
import type { MemberInfo } from '../members/member-info.ts';
import { proofBytes, type Proof } from '../../core/index.ts';
import type { HearsayMessage } from '../messages.ts';
import { makePublishedEvent, supersededRange } from '../../features/topics/published-event.ts';
import type { EventRun } from '../../features/topics/messages.ts';
import { ownsNodeId, type ItemStatement } from './statements.ts';

/**
 * Returns the proof of an item, or removes the item. `skip` keeps the number of a removed event, so
 * that members do not fetch it and the later events of its publisher are delivered.
 */
export type ProofOf = (statement: ItemStatement) => Proof | 'drop' | 'skip';

/** Gives each item its proof, in the order of the wire. Undefined if no message is left. */
export function withProofs(message: HearsayMessage, proofOf: ProofOf): HearsayMessage | undefined {
  if ('updates' in message) {
    const updates = message.updates.flatMap((update) => {
      const proof = proofOf({ kind: 'member', item: update.info, status: update.status });
      return typeof proof === 'string'
        ? []
        : { ...update, info: infoWithProof(update.info, proof) };
    });
    return { ...message, updates };
  }
  if ('info' in message) {
    const proof = proofOf({ kind: 'member', item: message.info, status: 'alive' });
    if (typeof proof === 'string') return undefined;
    return { ...message, info: infoWithProof(message.info, proof) };
  }
  if ('entries' in message) return { ...message, entries: provenEntries(message.entries, proofOf) };
  if ('entry' in message) {
    const [entry] = provenEntries([message.entry], proofOf);
    return entry && { ...message, entry };
  }
  if ('runs' in message) {
    const runs = message.runs.flatMap((run) => provenRun(run, proofOf) ?? []);
    if (message.type === 'topic-fan-out') return runs[0] && { ...message, runs: [runs[0]] };
    return { ...message, runs };
  }
  if (message.type !== 'query') return message;
  const proof = proofOf({ kind: 'query', item: message });
  return typeof proof === 'string' ? undefined : { ...message, proof };
}

export function infoWithProof(info: MemberInfo, proof: Proof): MemberInfo {
  return { ...info, proof, bytes: info.bytes - proofBytes(info.proof) + proofBytes(proof) };
}

function provenEntries(entries: readonly Entry[], proofOf: ProofOf): Entry[] {
  return entries.flatMap((item) => {
    const proof = proofOf({ kind: 'entry', item });
    return typeof proof === 'string' ? [] : { ...item, proof };
  });
}

function provenRun({ origin, events: all }: EventRun, proofOf: ProofOf): EventRun | undefined {
  if (!ownsNodeId(origin.name, origin.nodeId)) return undefined;
  const events = all.flatMap((item) => {
    if (item.form !== 'whole') return item;
    const proof = proofOf({ kind: 'event', item, origin });
    if (proof === 'drop') return [];
    return proof === 'skip' ? supersededRange(item.seq) : makePublishedEvent({ ...item, proof });
  });
  return events.length === 0 ? undefined : { origin, events };
}
