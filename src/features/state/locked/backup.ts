/** This node as a copy of the writes under locks, while another one leads. */
import type { Peer } from '../../../core/index.ts';
import { routeOf, type Disk, type Route } from '../../kit/copy-record.ts';
import type { StateEnv } from '../wire/env.ts';
import type { CopyAck, CopyAccept, CopyInvite, CopyWrite } from '../wire/locked-messages.ts';
import type { LockedParts } from './parts.ts';
import type { Pull } from './pulls.ts';

/** The last invitation that asked for a pull. */
interface Join {
  readonly invite: CopyInvite;
  readonly pull: Pull;
  /** The leader repeats it for as long as it waits. */
  invitedMs: number;
  step: 'pulling' | 'saving' | 'accepted';
  /** Set if its disk has the map. */
  disk?: Disk | undefined;
}

export class Backup {
  readonly #parts: LockedParts;
  #join: Join | undefined;

  constructor(parts: LockedParts) {
    this.#parts = parts;
  }

  get needsTicks(): boolean {
    return this.#join?.step === 'pulling';
  }

  handleInvite(env: StateEnv, from: Peer, invite: CopyInvite): void {
    const [{ disk, locks, pulls, view }, join] = [this.#parts, this.#join];
    const leader = routeOf(view.book, from);
    if (!locks().adoptTerm(env, from, invite.term)) return;
    if (invite.id === 0) return this.#accept(env, leader, invite, disk.info);
    if (join?.invite.term !== invite.term || join.invite.id < invite.id) {
      join?.pull.cancel();
      this.#join = { invite, pull: pulls.start(leader), invitedMs: env.now, step: 'pulling' };
    } else if (join.step === 'accepted') this.#accept(env, leader, join.invite, join.disk);
    else join.invitedMs = env.now;
    this.advance(env);
  }

  /** Call it once this node has the entry. A later leader may have pulled before that. */
  handleWrite(env: StateEnv, from: Peer, { id, isDurable, term }: CopyWrite): void {
    const { disk, locks, view } = this.#parts;
    const leader = routeOf(view.book, from);
    if (locks().term > term) return;
    disk.flush(env, isDurable, (later, isWritten) => {
      const refusal = isDurable && !isWritten ? 'disk' : undefined;
      this.#post(later, leader, { type: 'copy-ack', id, term, refusal });
    });
  }

  advance(env: StateEnv): void {
    const [{ disk, locks }, join] = [this.#parts, this.#join];
    if (join?.step !== 'pulling') return;
    if (locks().term > join.invite.term || env.now - join.invitedMs > ABANDONED_MS) {
      join.pull.cancel();
      this.#join = undefined;
    } else if (join.pull.hasEntries(env)) {
      join.step = 'saving';
      disk.flush(env, true, (later, isWritten) => {
        [join.step, join.disk] = ['accepted', isWritten ? disk.info : undefined];
        this.#accept(later, join.pull.from, join.invite, join.disk);
      });
    }
  }

  #accept(env: StateEnv, leader: Route, { id, term }: CopyInvite, disk: Disk | undefined): void {
    this.#post(env, leader, { type: 'copy-accept', id, term, disk });
  }

  #post(env: StateEnv, { address, nodeId }: Route, message: CopyAccept | CopyAck): void {
    const { channels, view } = this.#parts;
    const peer = view.book.peer(address, nodeId);
    channels.post(env, peer, message, channels.statusOf(peer).isOpen ? 'frequent' : 'rare');
  }
}

/** Many repetitions, also with the preset `wan`. */
const ABANDONED_MS = 10_000;
