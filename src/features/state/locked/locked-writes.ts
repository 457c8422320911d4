/** Routes the input of this node's roles for writes under locks: leader, backup and holder. */
import { Alarm, unreachable, type NodeId, type Peer } from '../../../core/index.ts';
import type { ResourceUsage } from '../../../core/index.ts';
import { routeOf, type Route } from '../../kit/copy-record.ts';
import { scopesOf, type MapRoles } from '../../kit/lock-cover.ts';
import type { Entry } from '../entries/entry.ts';
import type { ApplyResult } from '../store/state-replica.ts';
import type { SyncOutcome } from '../sync/sync-initiator.ts';
import { type StateEnv, Timer } from '../wire/env.ts';
import type { CopyWrite, LockedAck, LockedMessage, LockedWrite } from '../wire/locked-messages.ts';
import type { ReplicaRefusal } from '../wire/replica-messages.ts';
import { Backup } from './backup.ts';
import { CatchUp } from './catch-up.ts';
import { FORWARDS_MAX } from './forwards.ts';
import type { LockedParts } from './parts.ts';
import { lateMsOf } from './retries.ts';
import { WriteLeader } from './write-leader.ts';
import { EARLIER_TERMS, LOGGED_MAX } from './write-log.ts';

/** Takes a reply to a write of this node. @param from a member that has the write, or refuses it */
export type OwnReply = (env: StateEnv, from: Peer, reply: LockedAck | ReplicaRefusal) => void;

export class LockedWrites implements MapRoles {
  readonly catchUp: CatchUp;
  readonly #parts: LockedParts;
  readonly #ownReply: OwnReply;
  readonly #backup: Backup;
  readonly #ticks = new Alarm(Timer.Copies);
  /** Of the last term in which this node has led. */
  #last: WriteLeader | undefined;
  #isLeaving = false;

  constructor(parts: LockedParts, ownReply: OwnReply) {
    this.#parts = parts;
    this.#ownReply = ownReply;
    this.#backup = new Backup(parts);
    this.catchUp = new CatchUp(parts, () => this.#leader?.isRecovered === true);
  }

  positionFor(holder: NodeId, names: readonly string[]): number {
    return this.#leader?.log.positionFor(holder, scopesOf(names)) ?? EARLIER_TERMS;
  }

  stampMs(): number {
    return this.#parts.replica.stampMs;
  }

  handleRecorded(env: StateEnv): void {
    if (this.#isLeaving) return;
    const record = this.#parts.locks().copies!;
    this.#last =
      this.#leader ??
      new WriteLeader(this.#parts, record, {
        confirm: (later, { write: { id, term }, writer }, backup) =>
          this.#reply(later, writer, { type: 'locked-ack', id, term, isLogged: true }, backup),
        refuse: (later, { write: { id }, writer }, why) =>
          this.#reply(later, writer, { type: 'replica-refusal', id, why }),
      });
    // A confirmation calls the program, so it must not run in the middle of the lock protocol.
    this.#ticks.set(env, 0);
  }

  /** Call it once this node has the entry. */
  handleWrite(env: StateEnv, from: Peer, write: LockedWrite | CopyWrite): void {
    const { locks, view } = this.#parts;
    if (write.type === 'copy-write') return this.#backup.handleWrite(env, from, write);
    const [{ id, term }, leader, writer] = [write, this.#leader, routeOf(view.book, from)];
    if (leader?.record.term === term) {
      leader.handleWrite(env, writer, write);
      this.#keepTicking(env);
    } else if (locks().term <= term)
      this.#reply(env, writer, { type: 'locked-ack', id, term, isLogged: false });
  }

  /** For `locked-entries`, call it after they were applied. */
  handleMessage(
    env: StateEnv,
    from: Peer,
    message: Exclude<LockedMessage, { entry: Entry }>,
  ): void {
    const route = routeOf(this.#parts.view.book, from);
    const isOwnTerm = 'term' in message && message.term === this.#leader?.record.term;
    const leader = isOwnTerm ? this.#leader : undefined;
    switch (message.type) {
      case 'locked-ack':
        return this.#ownReply(env, from, message);
      case 'locked-fetch':
        return leader?.handleFetch(env, route, message);
      case 'locked-entries':
        return this.catchUp.handleEntries(env, from, message);
      case 'copy-ack':
        return leader?.handleAck(env, route.nodeId, message);
      case 'copy-invite':
        this.#backup.handleInvite(env, from, message);
        return this.#keepTicking(env);
      case 'copy-accept':
        leader?.handleAccept(env, route, message);
        return this.#keepTicking(env);
      default:
        return unreachable(message);
    }
  }

  handleTimer(env: StateEnv): void {
    if (this.#ticks.handleTimer(env.now)) this.#advance(env);
  }

  /** Handles the end of a sync that this node started. */
  handleOutcome(env: StateEnv, outcome: SyncOutcome): void {
    if (this.#parts.pulls.handleOutcome(env, outcome)) this.#advance(env);
  }

  /** A sync has offered an entry that waits for its value, or that this node refuses. */
  handleUnstored(env: StateEnv, entry: Entry, from: Peer, why: ApplyResult): void {
    this.#parts.pulls.handleUnstored(entry, from, why);
    this.catchUp.handleUnstored(env, entry, from);
  }

  handleValues(env: StateEnv): void {
    this.catchUp.handleValues(env);
    if (this.#backup.needsTicks || this.#leader?.isRecovered === false) this.#ticks.set(env, 0);
  }

  handlePhaseChange(env: StateEnv, peer: Peer): void {
    this.#leader?.invitations.handlePhaseChange(env, peer);
    if (this.#leader !== undefined) this.#ticks.set(env, 0);
  }

  /** A member has joined or ended, or its status has changed. */
  handleMemberChange(env: StateEnv, nodeId: NodeId): void {
    this.#leader?.invitations.forget(nodeId);
    if (this.#leader !== undefined) this.#ticks.set(env, 0);
  }

  /** A leader confirms nothing from now on, so that its hand-over has every confirmed write. */
  handleLeave(): void {
    this.#isLeaving = true;
    this.#leader?.end();
  }

  resourceUsage(): ResourceUsage[] {
    const leader = this.#leader;
    if (leader === undefined) return [];
    return [
      { what: 'logged writes under locks', count: leader.log.size, countMax: LOGGED_MAX },
      { what: 'open writes under locks', count: leader.forwards.size, countMax: FORWARDS_MAX },
    ];
  }

  /** Undefined unless this node leads. */
  get #leader(): WriteLeader | undefined {
    if (this.#last !== undefined && this.#last.record !== this.#parts.locks().copies) {
      this.#last.end();
      this.#last = undefined;
    }
    return this.#last;
  }

  #advance(env: StateEnv): void {
    this.#backup.advance(env);
    this.#leader?.advance(env);
    this.catchUp.advance(env);
    this.#keepTicking(env);
  }

  #keepTicking(env: StateEnv): void {
    if (this.#backup.needsTicks || this.#leader?.needsTicks === true)
      this.#ticks.set(env, lateMsOf(this.#parts.view) / 5);
  }

  #reply(env: StateEnv, to: Route, reply: LockedAck | ReplicaRefusal, from = to): void {
    const { channels, view } = this.#parts;
    const peer = view.book.peer(to.address, to.nodeId);
    if (to.nodeId === view.self.info.nodeId)
      this.#ownReply(env, view.book.peer(from.address, from.nodeId), reply);
    else channels.post(env, peer, reply, channels.statusOf(peer).isOpen ? 'frequent' : 'rare');
  }
}
