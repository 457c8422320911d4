import { ROUNDING_MS } from '../../core/index.ts';
import type { Env, MemberView, Membership, Peer, Protocol, Design } from '../../core/index.ts';
import { COOLED, type RoundFeedback, type StopRule } from './stop-rule.ts';
import { AllNodes } from './all-nodes.ts';
import type { RumorConfig } from './config.ts';
import type { RumorEvent, RumorMessage, RumorRecord } from './messages.ts';
import { rumorCodec } from './codec.ts';

export type RumorEnv = Env<RumorMessage, RumorEvent>;

const RUMOR: RumorMessage = { type: 'rumor' };
const OTHER: RumorMessage = { type: 'other' };
const PULL: RumorMessage = { type: 'pull' };
const USEFUL: RumorMessage = { type: 'feedback', useful: true };
const USELESS: RumorMessage = { type: 'feedback', useful: false };

/** Argument of the stop rule, reused because large simulations have millions of rounds. */
const feedback: { -readonly [K in keyof RoundFeedback]: number } = {
  sent: 0,
  useful: 0,
  useless: 0,
};

/** Round in which a node without the news learned it. */
const NEVER = -1;

/**
 * Spreads a single update. A node that has nothing to send and never pulls sets no timer.
 *
 * A node starts spreading the update in the round after it arrives. Options are copied to fields,
 * because memory access dominates the run time at 50,000 nodes.
 */
export class RumorProtocol implements Protocol<RumorMessage, RumorEvent>, Membership {
  readonly #nodes: AllNodes;
  readonly #rule: StopRule;
  readonly #fanout: number;
  readonly #intervalMs: number;
  readonly #room: number;
  readonly #canPush: boolean;
  readonly #canPull: boolean;
  readonly #asInTheory: boolean;
  readonly #newValue: string;
  #record: RumorRecord | undefined;
  #position = 0;
  #isScheduled = false;
  #isSpreading = false;
  #learnedRound = NEVER;
  /** Counter of the stop rule. */
  #counter = 0;
  /** Messages with the news in the current round, and the replies to them. */
  #sent = 0;
  #useful = 0;
  #useless = 0;
  /** Rounds that the timer started. */
  rounds = 0;
  /** Number of times this node has sent the news. */
  transmissions = 0;
  /** Rounds begin at this time and at whole intervals after it. */
  #firstRoundMs = 0;

  constructor(config: RumorConfig, nodes: AllNodes) {
    const { key = '', mode, newValue = '', value = '' } = config;
    this.#nodes = nodes;
    this.#rule = nodes.stopRuleOf(config);
    this.#fanout = config.fanout;
    this.#intervalMs = config.intervalMs;
    this.#room = config.room;
    this.#canPush = mode !== 'pull';
    this.#canPull = mode !== 'push';
    this.#asInTheory = config.asInTheory;
    this.#newValue = newValue;
    if (key !== '') this.#record = { key, value, version: 1 };
  }

  /** Undefined without the `key` option. */
  get record(): RumorRecord | undefined {
    return this.#record;
  }

  get isInformed(): boolean {
    return this.#learnedRound !== NEVER;
  }

  /** True while this node still sends the news. */
  get isSpreading(): boolean {
    return this.#isSpreading;
  }

  start(env: RumorEnv): void {
    this.#position = this.#nodes.add(env.self);
    const phase = this.#asInTheory ? 1 : env.random.float();
    this.#firstRoundMs = env.now + phase * this.#intervalMs;
    if (this.#canPull) this.#scheduleFirstRound(env);
  }

  /** Gives the news to this node. */
  publish(env: RumorEnv): void {
    const old = this.#record;
    this.#learn(env, old && { ...old, value: this.#newValue, version: old.version + 1 });
  }

  receive(env: RumorEnv, from: Peer, message: RumorMessage): void {
    switch (message.type) {
      case 'rumor':
        if (this.#rule.needsFeedback) env.send(from, this.#knewBefore ? USELESS : USEFUL);
        this.#learn(env, message.record);
        return;
      case 'pull':
        if (this.#isSpreading && this.#knewBefore) this.#sendRumor(env, from);
        return;
      case 'feedback':
        if (message.useful) this.#useful++;
        else this.#useless++;
        return;
      case 'other':
    }
  }

  /** Starts a round. */
  wake(env: RumorEnv): void {
    if (this.#sent > 0) this.#applyStopRule(env);
    this.rounds++;
    const pushes = this.#canPush && this.#isSpreading;
    this.#isScheduled = pushes || this.#canPull;
    if (!this.#isScheduled) return;
    const contacts = this.#asInTheory
      ? this.#nodes.drawAny(this.#fanout, env.random)
      : this.#nodes.drawOthers(this.#position, this.#fanout, env.random);
    for (const to of contacts) {
      if (pushes) this.#sendRumor(env, to);
      else this.#sendPull(env, to);
    }
    env.after(this.#intervalMs, 0);
  }

  /** Failed nodes can still be picked as peers. */
  unreachable(): void {}

  members(): Iterable<MemberView> {
    return [];
  }

  checksum(): number {
    return 0;
  }

  /** True if this node knew the news before. In theory: before the current round. */
  get #knewBefore(): boolean {
    return this.isInformed && !(this.#asInTheory && this.#learnedRound === this.rounds);
  }

  #learn(env: RumorEnv, record: RumorRecord | undefined): void {
    if (this.isInformed) return;
    this.#record = record;
    this.#learnedRound = this.rounds;
    this.#isSpreading = true;
    env.emit({ type: 'informed' });
    if (!this.#isScheduled) this.#scheduleFirstRound(env);
  }

  #sendRumor(env: RumorEnv, to: Peer): void {
    if (this.#room < 1 && env.random.float() >= this.#room) return env.send(to, OTHER);
    this.transmissions++;
    this.#sent++;
    env.send(to, this.#record ? { type: 'rumor', record: this.#record } : RUMOR);
  }

  #sendPull(env: RumorEnv, to: Peer): void {
    if (this.#record === undefined) return env.send(to, PULL);
    const { key, version } = this.#record;
    env.send(to, { type: 'pull', held: { key, version } });
  }

  /** Decides after a round in which this node sent the news if it continues. */
  #applyStopRule(env: RumorEnv): void {
    feedback.sent = this.#sent;
    feedback.useful = this.#useful;
    feedback.useless = this.#useless;
    this.#sent = 0;
    this.#useful = 0;
    this.#useless = 0;
    this.#counter = this.#rule.afterRound(this.#counter, feedback, env.random);
    this.#isSpreading = this.#counter !== COOLED;
  }

  #scheduleFirstRound(env: RumorEnv): void {
    const sinceMs = env.now - this.#firstRoundMs + ROUNDING_MS;
    const begun = Math.max(0, Math.floor(sinceMs / this.#intervalMs) + 1);
    const delayMs = this.#firstRoundMs + begun * this.#intervalMs - env.now;
    env.after(Math.max(0, delayMs), 0);
    this.#isScheduled = true;
  }
}

/** Spreads a single update among nodes that all know each other. */
export const rumor: Design<RumorConfig, RumorMessage, RumorEvent, AllNodes, RumorProtocol> = {
  name: 'rumor',
  share: (book) => new AllNodes(book),
  codec: () => rumorCodec,
  create: (config, nodes) => new RumorProtocol(config, nodes),
};
