/**
 * Decides whether a node with a referee may rely on it. Processes without the referee obey only
 * the voters.
 *
 * While the switch is off, the node votes and calls as those processes do. While it is on, the node
 * may take the referee's record, and says no to every poll. It is listed, so nobody founds.
 * The switch goes on when no leader of the voters can exist any more:
 *
 * - This node has won a vote, and has dropped all other voters.
 * - A leader of the referee has answered, which is proof that its own switch is on.
 * - Every listed process has the referee. DNS and static seeds cannot tell that.
 */
import { coverageMark } from '../../../core/index.ts';
import type { LockEnv } from '../contract/env.ts';
import { aged, type Ledger } from '../contract/ledger.ts';
import { LEASE_MS } from '../contract/limits.ts';
import type { RefereeRecord } from '../contract/referee-record.ts';
import type { LocalVoter } from '../node/local-voter.ts';
import type { Grant, Sync } from '../contract/voter-messages.ts';
import { RollbackWatch } from './rollback-watch.ts';

export class RefereeSwitch {
  isOn = false;
  /** Time of the last change. */
  sinceMs = Infinity;
  readonly #node: LocalVoter;
  readonly #rollbacks = new RollbackWatch();
  /** True if a process without the referee has shown itself since the switch last went off. */
  #hasSeenMixed = false;
  #victory: { readonly ledger: Ledger; readonly atMs: number } | undefined;

  constructor(node: LocalVoter) {
    this.#node = node;
  }

  /** True if this node follows a leader that the voters have chosen. */
  followsVoters(now: number): boolean {
    return this.#node.hasLeader(now) && this.#node.mandate !== 'referee';
  }

  /** @param record undefined before the first reading */
  update(env: LockEnv, record: RefereeRecord | undefined): void {
    const { now } = env;
    const { list, listedUntilMs } = this.#node;
    const followsVoters = this.followsVoters(now);
    this.#rollbacks.checkList(env, list);
    if (listedUntilMs <= now || followsVoters) {
      this.turn(env, false);
      this.#hasSeenMixed ||= followsVoters;
      return;
    }
    if (this.isOn) return;
    this.#hasSeenMixed ||= list.isRefereed === false && list.wasRefereed !== true;
    if (record === undefined) return;
    // On one machine, a founding ends the doubt about a missing record sooner than a wait.
    if (record.ledger === undefined && list.isRunning !== undefined) return;
    if (list.isRefereed === true) this.turn(env, true);
  }

  handleGrant(env: LockEnv, { mandate, sentMs }: Grant): void {
    if (mandate === 'referee' && sentMs >= Math.floor(this.#node.seatedMs)) this.turn(env, true);
  }

  /** Takes a sync that this node gets as the leader. */
  handleSync(env: LockEnv, sync: Sync): void {
    this.#rollbacks.handleSync(env, sync, this.sinceMs);
  }

  handleVictory(env: LockEnv, ledger: Ledger): void {
    coverageMark('lock-voters-dissolved');
    this.turn(env, true);
    this.#node.expireLeader();
    this.#victory = { ledger, atMs: env.now };
  }

  /** True if this node has just ended the time of the voters, so that nobody has led since. */
  isHeir(now: number): boolean {
    return now - (this.#victory?.atMs ?? -Infinity) <= LEASE_MS;
  }

  /** Returns the last ledger of the voters, until the referee's record has it. */
  inheritance(now: number): Ledger | undefined {
    return this.#victory && aged(this.#victory.ledger, now - this.#victory.atMs);
  }

  /** True if voters may have granted something since this node first saw the record. */
  doubts({ isMixed }: RefereeRecord, seenMs: number): boolean {
    return (isMixed === true || this.#hasSeenMixed) && this.sinceMs >= seenMs;
  }

  /** The referee's record has all that the voters knew. */
  handleTaken(): void {
    this.#victory = undefined;
  }

  /** A new seat keeps old votes from counting, and starts the quiet time of a founding again. */
  turn(env: LockEnv, isOn: boolean): void {
    if (isOn === this.isOn) return;
    this.isOn = isOn;
    this.#hasSeenMixed &&= isOn;
    this.sinceMs = env.now;
    this.#victory = undefined;
    this.#node.changeSeat(env);
    this.#node.stepDown();
  }
}
