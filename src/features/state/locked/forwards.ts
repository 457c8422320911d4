/** The writes that the lock leader has stored, and passes on until every copy has them. */
import type { NodeId } from '../../../core/index.ts';
import type { Route } from '../../kit/copy-record.ts';
import { referenceOf } from '../entries/entry.ts';
import { entryWithAge } from '../table/entry-table.ts';
import type { StateEnv } from '../wire/env.ts';
import type { CopyAck, LockedWrite } from '../wire/locked-messages.ts';
import type { Refusal } from '../wire/replica-messages.ts';
import type { CopySet, Lateness } from './copy-set.ts';
import type { LockedParts } from './parts.ts';
import { lateMsOf, Retries } from './retries.ts';

export interface Forward {
  readonly id: number;
  readonly writer: Route;
  readonly write: LockedWrite;
  /** When its writer last asked. */
  askedMs: number;
  /** The leader is among them once its own disk has the write. */
  readonly have: NodeId[];
  /** The members that it was sent to, each with the time from which it's late. */
  readonly sent: Map<NodeId, { readonly lateMs: number; readonly retries: Retries }>;
}

export interface ForwardHooks {
  /** @param backup a member other than the leader that has the write */
  confirm(env: StateEnv, forward: Forward, backup: Route | undefined): void;
  refuse(env: StateEnv, forward: Forward, why: Refusal): void;
}

export class Forwards {
  readonly #parts: LockedParts;
  readonly #hooks: ForwardHooks;
  readonly #open = new Map<number, Forward>();
  /** By writer and its id, so that a repeated request costs nothing. */
  readonly #requests = new Map<string, Forward>();
  #lastId = 0;

  constructor(parts: LockedParts, hooks: ForwardHooks) {
    this.#parts = parts;
    this.#hooks = hooks;
  }

  get size(): number {
    return this.#open.size;
  }

  /** Returns undefined for a repeated request, or if there are too many. */
  add(now: number, writer: Route, write: LockedWrite): Forward | undefined {
    const known = this.#requests.get(keyOf(writer, write));
    if (known !== undefined) known.askedMs = now;
    if (known !== undefined || this.size >= FORWARDS_MAX) return undefined;
    // A writer saves its own write before it resolves.
    const forward = {
      id: ++this.#lastId,
      writer,
      write,
      askedMs: now,
      have: [writer.nodeId],
      sent: new Map(),
    };
    this.#open.set(forward.id, forward);
    this.#requests.set(keyOf(writer, write), forward);
    return forward;
  }

  /** Returns the write, unless it has ended or the member refuses it. */
  handleAck(
    env: StateEnv,
    from: NodeId,
    { id, refusal }: Pick<CopyAck, 'id' | 'refusal'>,
  ): Forward | undefined {
    const forward = this.#open.get(id);
    if (forward === undefined) return undefined;
    if (refusal !== undefined) return void this.#hooks.refuse(env, forward, refusal);
    if (!forward.have.includes(from)) forward.have.push(from);
    return forward;
  }

  /**
   * Confirms the writes that all have, and sends the others.
   *
   * @param required undefined while the record names no copies
   */
  advance(env: StateEnv, required: readonly Route[] | undefined, only?: Forward): void {
    const { ownNodeId } = this.#parts.replica;
    for (const forward of only ? [only] : this.#open.values()) {
      const missing = required?.filter(({ nodeId }) => !forward.have.includes(nodeId));
      const isConfirmed = missing?.length === 0 && forward.have.includes(ownNodeId);
      if (isConfirmed || env.now - forward.askedMs > FORGET_MS) {
        this.#open.delete(forward.id);
        this.#requests.delete(keyOf(forward.writer, forward.write));
        if (isConfirmed) this.#hooks.confirm(env, forward, required![0]);
      } else for (const member of missing ?? []) this.#send(env, forward, member);
    }
  }

  latenessOf(now: number, copies: CopySet): Lateness {
    const [late, { required }] = [new Set<NodeId>(), copies];
    let isJoinerInTheWay = false;
    for (const { have, sent } of this.#open.values()) {
      const missing = required.filter(({ nodeId }) => !have.includes(nodeId));
      const overdue = missing.filter(({ nodeId }) => now >= (sent.get(nodeId)?.lateMs ?? Infinity));
      for (const { nodeId } of overdue) late.add(nodeId);
      isJoinerInTheWay ||=
        overdue.length > 0 && missing.every(({ nodeId }) => copies.isJoining(nodeId));
    }
    return { late, isJoinerInTheWay };
  }

  #send(env: StateEnv, { id, sent, write }: Forward, { address, nodeId }: Route): void {
    const { channels, replica, view } = this.#parts;
    const { retries } = sent.getOrInsertComputed(nodeId, () => {
      const transferMs = (referenceOf(write.entry)?.length ?? 0) / BYTES_PER_MS_MIN;
      return {
        lateMs: env.now + lateMsOf(view) + transferMs,
        retries: new Retries(this.#parts),
      };
    });
    if (!retries.take(env.now)) return;
    // A newer entry does as well, and only its value is still here.
    const row = replica.table.rowOf(write.entry);
    const entry = row === undefined ? write.entry : entryWithAge(row, env.now);
    const [{ term }, isDurable] = [write, write.type === 'locked-save'];
    const message = { type: 'copy-write', id, term, isDurable, entry } as const;
    channels.post(
      env,
      view.book.peer(address, nodeId),
      message,
      retries.count > 1 ? 'overdue' : 'frequent',
    );
  }
}

function keyOf({ nodeId }: Route, { id }: LockedWrite): string {
  return `${nodeId} ${id}`;
}

/** Writers repeat the rest. */
export const FORWARDS_MAX = 4096;
/** A writer asks ten times a second for as long as it waits. */
const FORGET_MS = 5000;
/** A copy isn't late with a large value while 8 Mbit/s would explain that. */
const BYTES_PER_MS_MIN = 1000;
