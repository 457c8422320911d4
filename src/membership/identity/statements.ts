/** Statements: the data that a signature covers. */
import { hashText, nodeId, writeNodeId } from '../../core/index.ts';
import type { Book, ByteWriter, NodeId, Proof } from '../../core/index.ts';
import type { MemberTable } from '../members/member-table.ts';
import type { Grant } from '../trust/certificate.ts';
import type { IdentityFault } from '../trust/identity-faults.ts';

export interface Statement {
  /** Signed before the data, so that no statement passes for one of another kind. */
  readonly kind: string;
  /** Leaves out the fields that change on the way: suspicions, ages, hops and ranges. */
  write(to: ByteWriter, book: Book): void;
  /** True if the member with this name is the one that must sign it. */
  isAuthor(name: string): boolean;
  /** Returns the reason if the author has no right to state this. */
  rightsFault?(author: Grant): IdentityFault | undefined;
  /** True if it stays valid after the certificate of its author has expired. */
  mayBeOld?(roster: MemberTable): boolean;
}

/** Data that members pass on for its author. */
export interface ItemStatement extends Statement {
  readonly proof: Proof | undefined;
  /** True if a change of trust does not remove it. Then it is skipped when it is passed on. */
  readonly staysStored?: boolean;
}

/**
 * Returns the proof of an item, or removes the item. `skip` keeps the number of a removed event, so
 * that members do not fetch it and the later events of its publisher are delivered.
 */
export type ProofOf = (statement: ItemStatement) => Proof | 'drop' | 'skip';

/** A whole message, from one node to another. */
export function messageStatement(from: NodeId, receiver: NodeId, body: Uint8Array): Statement {
  return {
    kind: 'message',
    write(to) {
      writeNodeId(to, from);
      writeNodeId(to, receiver);
      to.bytes(body);
    },
    isAuthor: (name) => ownsNodeId(name, from),
  };
}

/**
 * Replaces the second half of a random nodeId with a hash of the first half and the name. State and
 * events belong to a nodeId, so a member must not be able to claim that of another name.
 */
export function bindNodeId(name: string, drawn: NodeId): NodeId {
  const random = parseInt(drawn.slice(0, 8), 16);
  return nodeId(random, hashText(name, random));
}

export function ownsNodeId(name: string, id: NodeId): boolean {
  return bindNodeId(name, id) === id;
}
