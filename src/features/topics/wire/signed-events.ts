/** Proofs of events, which members forward for the publisher. */
import { writeNodeId } from '../../../core/index.ts';
import { ownsNodeId } from '../../../membership/identity/statements.ts';
import type { ItemStatement, ProofOf } from '../../../membership/identity/statements.ts';
import type { EventRun, TopicMessage } from './messages.ts';
import { makePublishedEvent, supersededRange } from '../events/published-event.ts';
import type { Origin, PublishedEvent } from '../events/published-event.ts';
import { permits } from '../../../membership/trust/rights.ts';

export function eventStatement(event: PublishedEvent, origin: Origin): ItemStatement {
  const { body, format, key, proof, seq, topic } = event;
  return {
    kind: 'event',
    proof,
    staysStored: true,
    write(to) {
      writeNodeId(to, origin.nodeId);
      to.varint(seq);
      for (const text of [topic, key, format]) to.text(text);
      to.bytes(body);
    },
    isAuthor: (name) => ownsNodeId(name, origin.nodeId),
    rightsFault: ({ role }) => (permits(role, 'publish', topic) ? undefined : 'role'),
    mayBeOld: () => true,
  };
}

export function withEventProofs(message: TopicMessage, proofOf: ProofOf): TopicMessage | undefined {
  if (!('runs' in message)) return message;
  const runs = message.runs.flatMap((run) => provenRun(run, proofOf) ?? []);
  if (message.type === 'topic-fan-out') return runs[0] && { ...message, runs: [runs[0]] };
  return { ...message, runs };
}

function provenRun({ origin, events: all }: EventRun, proofOf: ProofOf): EventRun | undefined {
  if (!ownsNodeId(origin.name, origin.nodeId)) return undefined;
  const events = all.flatMap((event) => {
    if (event.form === 'packed') return []; // Its events have no proofs.
    if (event.form !== 'whole') return event;
    const proof = proofOf(eventStatement(event, origin));
    if (proof === 'drop') return [];
    return proof === 'skip' ? supersededRange(event.seq) : makePublishedEvent({ ...event, proof });
  });
  return events.length === 0 ? undefined : { origin, events };
}
