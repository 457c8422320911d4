/**
 * One rumor among n nodes, message by message, each with a random latency.
 *
 * The rules are those of the {@link RumorSimulation}: all nodes start their rounds together, and a
 * node spreads the rumor from the round after it learned it. If requests and their replies arrive
 * in the same round, the results are therefore equal, except for chance.
 */
import { Xoshiro128 } from '../../../core/index.ts';
import { MessageWheel } from './message-wheel.ts';
import type { RumorRun, RumorSimulationOptions } from './rumor-simulation.ts';
import { StopProgress } from './stop-progress.ts';

/** Minimum and maximum message latency, in rounds. */
export type LatencyRange = readonly [min: number, max: number];

/** Makes the time of an arrival exact to 0.4 % of a round. */
const TICKS_PER_ROUND = 256;

const Message = { Request: 0, Rumor: 1, Useful: 2, Useless: 3 } as const;
type Message = (typeof Message)[keyof typeof Message];

/** Fresh nodes learned the rumor in this round and spread it from the next. */
const RumorState = { Unknown: 0, Fresh: 1, Spreading: 2, Stopped: 3 } as const;

export class LatencySimulation {
  readonly #options: RumorSimulationOptions;
  readonly #delayMin: number;
  readonly #delaySpan: number;
  readonly #wheel: MessageWheel;
  readonly #states: Uint8Array;
  readonly #stop: StopProgress | undefined;
  readonly #handle = (first: number, from: number): void =>
    this.#receive((first & 3) as Message, first >>> 2, from);
  #random = new Xoshiro128(0);
  #known = 0;
  #spreading = 0;
  /** Number of messages with the rumor that have not arrived yet. */
  #travelling = 0;
  #messages = 0;
  /** Number of messages that arrived in all runs, requests and replies included. */
  arrivals = 0;

  constructor(options: RumorSimulationOptions, [min, max]: LatencyRange) {
    const { nodes, rule } = options;
    this.#options = options;
    this.#delayMin = min * TICKS_PER_ROUND;
    this.#delaySpan = (max - min) * TICKS_PER_ROUND;
    this.#wheel = new MessageWheel(Math.floor(max * TICKS_PER_ROUND) + 1);
    this.#states = new Uint8Array(nodes);
    this.#stop = rule.name === 'none' ? undefined : new StopProgress(rule, nodes);
  }

  /** Runs one rumor from its first node to its end. */
  run(seed: number): RumorRun {
    const { nodes } = this.#options;
    this.#reset(seed);
    const known = [1];
    let lastTold = 0;
    while (this.#stop ? this.#spreading + this.#travelling > 0 : this.#known < nodes) {
      this.#startRound();
      for (let tick = 0; tick < TICKS_PER_ROUND; tick++) this.#wheel.advance(this.#handle);
      this.#endRound();
      if (this.#known > known.at(-1)!) lastTold = known.length;
      known.push(this.#known);
    }
    const residue = 1 - this.#known / nodes;
    return { rounds: known.length - 1, lastTold, residue, messages: this.#messages, known };
  }

  #reset(seed: number): void {
    this.#random = new Xoshiro128(seed, 'rumor');
    this.#wheel.clear();
    this.#stop?.reset();
    this.#states.fill(RumorState.Unknown);
    this.#states[0] = RumorState.Spreading; // Any node can be the first, because all are alike.
    this.#known = 1;
    this.#spreading = 1;
    this.#travelling = 0;
    this.#messages = 0;
  }

  #startRound(): void {
    const { mode, fanout, nodes } = this.#options;
    for (let node = 0; node < nodes; node++) {
      const pushes = mode !== 'pull' && this.#states[node] === RumorState.Spreading;
      if (mode === 'push' && !pushes) continue;
      const message = pushes ? Message.Rumor : Message.Request;
      for (let i = 0; i < fanout; i++) this.#send(message, this.#contactOf(node), node);
    }
  }

  #contactOf(node: number): number {
    const { down = 0, nodes, othersOnly } = this.#options;
    if (!othersOnly) return this.#random.below(nodes + down);
    const other = this.#random.below(nodes + down - 1);
    return other < node ? other : other + 1;
  }

  #endRound(): void {
    const states = this.#states;
    this.#spreading = 0;
    for (let node = 0; node < states.length; node++) {
      const state = states[node]!;
      if (state === RumorState.Fresh) states[node] = RumorState.Spreading;
      else if (state !== RumorState.Spreading) continue;
      else if (this.#stop?.endRound(node, this.#random) === false) {
        states[node] = RumorState.Stopped;
        continue;
      }
      this.#spreading++;
    }
  }

  #send(message: Message, to: number, from: number): void {
    const { loss, nodes } = this.#options;
    if (message === Message.Rumor) {
      this.#messages++;
      this.#stop?.countSent(from);
    }
    if (to >= nodes || (loss > 0 && this.#random.float() < loss)) return;
    if (message === Message.Rumor) this.#travelling++;
    const delay = Math.floor(this.#delayMin + this.#random.float() * this.#delaySpan);
    this.#wheel.push(delay, (to << 2) | message, from);
  }

  #receive(message: Message, to: number, from: number): void {
    this.arrivals++;
    if (message === Message.Request) {
      if (this.#states[to] === RumorState.Spreading) this.#send(Message.Rumor, from, to);
    } else if (message === Message.Rumor) {
      this.#receiveRumor(to, from);
    } else {
      this.#stop?.countReply(to, message === Message.Useful);
    }
  }

  #receiveRumor(to: number, from: number): void {
    const state = this.#states[to]!;
    this.#travelling--;
    if (state === RumorState.Unknown) {
      this.#states[to] = RumorState.Fresh;
      this.#known++;
    }
    if (!this.#options.rule.needsFeedback) return;
    this.#send(state <= RumorState.Fresh ? Message.Useful : Message.Useless, from, to);
  }
}
