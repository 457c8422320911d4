/**
 * The lock leader's side of writes under locks, for one term. This is primary-backup as in PacificA
 * (Lin et al. 2008), with the lock record as the configuration.
 *
 * | state        | the leader                                    | then                       |
 * | ------------ | --------------------------------------------- | -------------------------- |
 * | `recovering` | gets the earlier writes, see `Recovery`       | `saving`, or `unused`      |
 * | `unused`     | needs no copies, because no holder writes     | `saving`, at a first write |
 * | `saving`     | writes its map to its disk, as a copy must    | `serving`                  |
 * | `serving`    | confirms writes, and keeps a `CopySet`        |                            |
 * | `ended`      | is leaving or deposed, and confirms nothing   |                            |
 *
 * It answers the fetches of holders once it has recovered.
 */
import type { NodeId, Peer } from '../../../core/index.ts';
import { routeOf, type CopyObstacle, type CopyRecord, type Route } from '../../kit/copy-record.ts';
import type { Entry } from '../entries/entry.ts';
import { entryWithAge } from '../table/entry-table.ts';
import { entryBytes } from '../wire/codec.ts';
import type { StateEnv } from '../wire/env.ts';
import type { CopyAccept, CopyAck, LockedFetch, LockedWrite } from '../wire/locked-messages.ts';
import { CopySet } from './copy-set.ts';
import { Forwards, type Forward, type ForwardHooks } from './forwards.ts';
import { Invitations } from './invitations.ts';
import { obstacleOf } from './obstacles.ts';
import type { LockedParts } from './parts.ts';
import { Recovery } from './recovery.ts';
import { WriteLog } from './write-log.ts';

type State =
  /** `fetches`: the last one of each holder. */
  | { readonly type: 'recovering'; readonly recovery: Recovery; readonly fetches: Fetches }
  | { readonly type: 'unused' | 'saving' }
  | { readonly type: 'ended'; readonly isRecovered: boolean }
  | { readonly type: 'serving'; readonly copies: CopySet };

type Fetches = Map<NodeId, readonly [Route, LockedFetch]>;

export class WriteLeader {
  readonly record: CopyRecord;
  readonly log = new WriteLog();
  readonly invitations: Invitations;
  readonly forwards: Forwards;
  readonly #parts: LockedParts;
  #state: State;
  /** Since when it has been waiting for something. */
  #waitingMs: number | undefined;

  constructor(parts: LockedParts, record: CopyRecord, writers: ForwardHooks) {
    this.#parts = parts;
    this.record = record;
    this.invitations = new Invitations(parts, record.term);
    this.forwards = new Forwards(parts, {
      refuse: (env, forward, why) => writers.refuse(env, forward, why),
      confirm: (env, forward, backup) => {
        this.log.add(forward.write.entry.key, forward.writer.nodeId, forward.write.scopes);
        writers.confirm(env, forward, backup);
      },
    });
    const recovery = new Recovery(parts, record, this.invitations);
    this.#state = { type: 'recovering', recovery, fetches: new Map() };
  }

  /** True once this node has every confirmed write. */
  get isRecovered(): boolean {
    const state = this.#state;
    return state.type === 'ended' ? state.isRecovered : state.type !== 'recovering';
  }

  /** True while only a timer would notice what to do next. */
  get needsTicks(): boolean {
    return this.#waitingMs !== undefined || this.forwards.size > 0;
  }

  /** Call it once this node has the entry. */
  handleWrite(env: StateEnv, writer: Route, write: LockedWrite): void {
    const forward = this.forwards.add(env.now, writer, write);
    if (forward === undefined) return;
    const { disk, replica } = this.#parts;
    if (this.#state.type === 'unused') this.advance(env);
    else this.#forward(env, forward);
    if (writer.nodeId === replica.ownNodeId) return;
    const isDurable = write.type === 'locked-save';
    disk.flush(env, isDurable, (later, isWritten) => {
      const refusal = isDurable && !isWritten ? 'disk' : undefined;
      this.handleAck(later, replica.ownNodeId, { id: forward.id, refusal });
    });
  }

  handleAck(env: StateEnv, from: NodeId, ack: Pick<CopyAck, 'id' | 'refusal'>): void {
    const forward = this.forwards.handleAck(env, from, ack);
    if (forward !== undefined) this.#forward(env, forward);
  }

  handleAccept(env: StateEnv, from: Route, accept: CopyAccept): void {
    const state = this.#state;
    if (state.type === 'recovering') state.recovery.handleAccept(from, accept.disk);
    if (state.type === 'serving') state.copies.handleAccept(env, from, accept);
    this.advance(env);
  }

  handleFetch(env: StateEnv, reader: Route, fetch: LockedFetch): void {
    const [{ channels, view }, state] = [this.#parts, this.#state];
    if (state.type === 'recovering' && this.record.callers.has(reader.nodeId))
      state.fetches.set(reader.nodeId, [reader, fetch]);
    if (!this.isRecovered) return;
    const keys = this.log.keysFor(reader.nodeId, fetch.scopes, fetch.since);
    const entries = keys && this.#entriesOf(env, keys);
    const reply = { id: fetch.id, position: this.log.end, isComplete: entries !== undefined };
    const peer: Peer = view.book.peer(reader.address, reader.nodeId);
    channels.post(
      env,
      peer,
      { type: 'locked-entries', ...reply, entries: entries ?? [] },
      'frequent',
    );
  }

  advance(env: StateEnv): void {
    let obstacle: CopyObstacle | undefined;
    if (this.#state.type === 'recovering') obstacle = this.#recover(env, this.#state);
    if (this.#state.type === 'unused' && this.forwards.size > 0) this.#save(env);
    if (this.#state.type === 'serving') obstacle = this.#serve(env, this.#state.copies);
    else this.#forward(env);
    this.#report(env.now, obstacle);
  }

  /** Call it when this node leaves, or no longer leads in the term. */
  end(): void {
    if (this.#state.type === 'recovering') this.#state.recovery.cancel();
    this.#state = { type: 'ended', isRecovered: this.isRecovered };
  }

  #recover(
    env: StateEnv,
    { fetches, recovery }: State & { type: 'recovering' },
  ): CopyObstacle | undefined {
    const [{ locks, replica }, { record }] = [this.#parts, this];
    const obstacle = recovery.advance(env);
    if (obstacle !== undefined) return obstacle;
    recovery.cancel();
    this.#state = { type: 'unused' };
    // Without a list of copies, any entry may have been written under a lock.
    if ((record.recorded?.length ?? replica.table.map.rows.size) > 0) this.#save(env);
    else if (record.recorded === undefined) {
      record.wanted = [];
      locks().writeSoon(env);
    }
    for (const [reader, fetch] of fetches.values()) this.handleFetch(env, reader, fetch);
    return undefined;
  }

  #save(env: StateEnv): void {
    this.#state = { type: 'saving' };
    const { disk, view } = this.#parts;
    disk.flush(env, true, (later, isWritten) => {
      if (this.#state.type !== 'saving') return;
      const own = { ...routeOf(view.book, later.self), disk: isWritten ? disk.info : undefined };
      const copies = new CopySet(this.#parts, this.record, this.invitations, own);
      this.#state = { type: 'serving', copies };
      this.advance(later);
    });
  }

  #serve(env: StateEnv, copies: CopySet): CopyObstacle | undefined {
    const lateness = this.forwards.latenessOf(env.now, copies);
    copies.advance(env, lateness);
    this.#forward(env);
    if (lateness.late.size === 0 && copies.isViable) return undefined;
    return obstacleOf('backup', copies.awaitedNames(env.now, lateness.late));
  }

  #forward(env: StateEnv, only?: Forward): void {
    const [state, { recorded = [] }] = [this.#state, this.record];
    const leads = this.#parts.locks().copies === this.record;
    const mayConfirm = leads && state.type === 'serving' && recorded.length > 0;
    this.forwards.advance(env, mayConfirm ? state.copies.required : undefined, only);
  }

  /** Only a lasting wait is worth telling. A leader without callers stays only for a pull. */
  #report(now: number, obstacle: CopyObstacle | undefined): void {
    const { record } = this;
    const state = this.#state;
    const isChanging =
      state.type === 'saving' || (state.type === 'serving' && state.copies.isChanging);
    const isWaiting = obstacle !== undefined || isChanging;
    this.#waitingMs = isWaiting ? (this.#waitingMs ?? now) : undefined;
    const waitedMs = now - (this.#waitingMs ?? now);
    const told = waitedMs >= REPORT_MS || obstacle?.type === 'disk' ? obstacle : undefined;
    const { names, type } = record.obstacle ?? {};
    if (told?.type !== type || told?.names !== names) record.obstacle = told;
    const isPulling = state.type === 'recovering' && state.recovery.isPulling;
    record.isBusy = (isChanging || isPulling) && waitedMs < BUSY_MS;
  }

  /** Undefined if they don't fit into one message. */
  #entriesOf({ now }: StateEnv, keys: ReadonlySet<string>): Entry[] | undefined {
    const entries: Entry[] = [];
    let bytes = 0;
    for (const key of keys) {
      const row = this.#parts.replica.table.map.rows.get(key);
      if (row === undefined) continue;
      entries.push(entryWithAge(row, now));
      bytes += entryBytes(entries.at(-1)!);
      if (bytes > REPLY_BYTES_MAX) return undefined;
    }
    return entries;
  }
}

/** Longer than a change of copies takes. */
const REPORT_MS = 1000;
/** Long enough to pull a large map. */
const BUSY_MS = 30_000;
/** Leaves room in a relayed message for the signatures of two nodes. */
const REPLY_BYTES_MAX = 48 * 1024;
