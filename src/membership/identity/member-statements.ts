/** Proofs of member updates. */
import { proofBytes, type Proof, type Status } from '../../core/index.ts';
import { aliveUpdate, type MemberInfo } from '../members/member-info.ts';
import type { BaseMessage } from '../wire/messages.ts';
import { writeUpdate } from '../wire/member-codec.ts';
import { ownsNodeId, type ItemStatement, type ProofOf } from './statements.ts';

export function memberStatement(info: MemberInfo, status: Status): ItemStatement {
  const isEviction = status === 'evicted';
  const signedStatus = isEviction || status === 'left' ? status : 'alive';
  return {
    kind: 'member',
    proof: info.proof,
    write: (to, book) => writeUpdate({ ...aliveUpdate(info), status: signedStatus }, to, book),
    isAuthor: (name) => ownsNodeId(info.name, info.nodeId) && (info.name === name || isEviction),
    rightsFault: ({ role }) => (isEviction && !role.evict ? 'role' : undefined),
    mayBeOld: (roster) =>
      isEviction ? !roster.isLive(roster.slot(info.name)) : status !== 'alive',
  };
}

/** Gives each update its proof, in the order of the wire. Undefined if no message is left. */
export function withMemberProofs(message: BaseMessage, proofOf: ProofOf): BaseMessage | undefined {
  if ('updates' in message) {
    const updates = message.updates.flatMap((update) => {
      const proof = proofOf(memberStatement(update.info, update.status));
      return typeof proof === 'string'
        ? []
        : { ...update, info: infoWithProof(update.info, proof) };
    });
    return { ...message, updates };
  }
  if (!('info' in message)) return message;
  const proof = proofOf(memberStatement(message.info, 'alive'));
  if (typeof proof === 'string') return undefined;
  return { ...message, info: infoWithProof(message.info, proof) };
}

export function infoWithProof(info: MemberInfo, proof: Proof): MemberInfo {
  return { ...info, proof, bytes: info.bytes - proofBytes(info.proof) + proofBytes(proof) };
}
