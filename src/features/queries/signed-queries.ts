/** Proofs of queries, which members forward for the asker. */
import type { ItemStatement, ProofOf } from '../../membership/identity/statements.ts';
import { writeTags } from '../../membership/wire/tags.ts';
import type { Query, QueryMessage } from './messages.ts';
import { permits } from '../../membership/trust/rights.ts';

export function queryStatement({ asker, id, name, payload, proof, where }: Query): ItemStatement {
  return {
    kind: 'query',
    proof,
    write(to) {
      for (const text of [id, asker, name]) to.text(text);
      writeTags(where, to);
      to.bytes(payload);
    },
    isAuthor: (author) => author === asker,
    rightsFault: ({ role }) => (permits(role, 'query', name) ? undefined : 'role'),
  };
}

export function withQueryProof(message: QueryMessage, proofOf: ProofOf): QueryMessage | undefined {
  if (message.type !== 'query') return message;
  const proof = proofOf(queryStatement(message));
  return typeof proof === 'string' ? undefined : { ...message, proof };
}
