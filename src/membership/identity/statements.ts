/** Statements: the data that a signature covers. Each kind has a prefix of its own. */
import type { Entry } from '../../features/state/entry.ts';
import { aliveUpdate, type MemberInfo } from '../members/member-info.ts';
import { hashText, nodeId, writeNodeId } from '../../core/index.ts';
import type { Book, NodeId, Status, ByteWriter } from '../../core/index.ts';
import type { Role } from './certificate.ts';
import { writeUpdate } from '../wire/member-codec.ts';
import type { Origin, PublishedEvent } from '../../features/topics/published-event.ts';
import type { Query } from '../../features/queries/messages.ts';
import { writeEntry } from '../../features/state/codec.ts';
import { writeTags } from '../wire/tags.ts';

export type Statement =
  | ItemStatement
  | {
      readonly kind: 'message';
      readonly from: NodeId;
      readonly to: NodeId;
      readonly body: Uint8Array;
    };

/** Data that members pass on for its author. */
export type ItemStatement =
  | { readonly kind: 'member'; readonly item: MemberInfo; readonly status: Status }
  | { readonly kind: 'entry'; readonly item: Entry }
  | { readonly kind: 'event'; readonly item: PublishedEvent; readonly origin: Origin }
  | { readonly kind: 'query'; readonly item: Query };

/** Leaves out the fields that change on the way: suspicions, ages, hops and ranges. */
export function writeStatement(statement: Statement, to: ByteWriter, book: Book): void {
  to.text(`hearsay ${statement.kind}`);
  switch (statement.kind) {
    case 'message':
      writeNodeId(to, statement.from);
      writeNodeId(to, statement.to);
      return to.bytes(statement.body);
    case 'member': {
      const { item, status } = statement;
      const hasEnded = status === 'left' || status === 'evicted';
      return writeUpdate({ ...aliveUpdate(item), status: hasEnded ? status : 'alive' }, to, book);
    }
    case 'entry':
      return writeEntry({ ...statement.item, ageMs: 0 }, to);
    case 'event': {
      const { body, format, key, seq, topic } = statement.item;
      writeNodeId(to, statement.origin.nodeId);
      to.varint(seq);
      for (const text of [topic, key, format]) to.text(text);
      return to.bytes(body);
    }
    case 'query': {
      const { asker, id, name, payload, where } = statement.item;
      for (const text of [id, asker, name]) to.text(text);
      writeTags(where, to);
      return to.bytes(payload);
    }
  }
}

/** True if the statement is one that the member with this name must sign. */
export function isAuthor(name: string, statement: Statement): boolean {
  switch (statement.kind) {
    case 'message':
      return ownsNodeId(name, statement.from);
    case 'member': {
      const { item, status } = statement;
      return ownsNodeId(item.name, item.nodeId) && (item.name === name || status === 'evicted');
    }
    case 'entry': {
      const { item } = statement;
      return ownsNodeId(name, item.type === 'map' ? item.stamp.by : item.owner);
    }
    case 'event':
      return ownsNodeId(name, statement.origin.nodeId);
    case 'query':
      return statement.item.asker === name;
  }
}

export function isWithinRole(role: Role, statement: Statement): boolean {
  if (statement.kind === 'member') return statement.status !== 'evicted' || role.evict;
  if (statement.kind === 'event') return permits(role, 'publish', statement.item.topic);
  if (statement.kind !== 'entry' || statement.item.type === 'state') return true;
  return permits(role, 'write', statement.item.key);
}

/** @param target a topic, a map key or the name of a member */
export function permits(role: Role, action: keyof Role, target: string): boolean {
  if (action === 'evict') return role.evict;
  return role[action].some((pattern) =>
    pattern.endsWith('*') ? target.startsWith(pattern.slice(0, -1)) : target === pattern,
  );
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
