/** The waiting calls for one service and one `where`, and the questions that find them turns. */
import type { HearsayError, Random } from '../../../../core/index.ts';
import type { NodeHandle } from '../../../../membership/api/node-handle.ts';
import type { Messenger } from '../../../kit/route.ts';
import { InstanceOrder, type Candidate } from './instance-order.ts';
import type { Supply } from './supply.ts';
import { PATIENCE_MS_MAX, TURN_QUESTION, UNUSED_TURNS } from './turns.ts';
import type { TurnAnswer, TurnQuestion } from './turns.ts';
import { WaitingCalls, type WaitingCall } from './waiting-calls.ts';

export class CallQueue {
  readonly service: string;
  readonly supply: Supply;
  readonly order: InstanceOrder;
  readonly #node: NodeHandle;
  readonly #messenger: Messenger;
  readonly #waiting = new WaitingCalls();
  /** Instances whose answer the waiting calls count on. */
  readonly #asked = new Set<Candidate>();
  /** Instances that have just finished a call of this node, and so are probably free. */
  readonly #freed = new Set<Candidate>();
  #running = 0;
  /** Instances in a row that said they rest. */
  #resting = 0;
  /** True if all instances have rested since the last result. */
  #wasForced = false;
  /** True if an instance has not answered in time, since the last time that no call waited. */
  #hasMetSilence = false;
  #isScheduled = false;
  #cancelPoll: (() => void) | undefined;

  constructor(node: NodeHandle, messenger: Messenger, supply: Supply, random: Random) {
    this.service = supply.service;
    this.supply = supply;
    this.order = new InstanceOrder(random);
    this.#node = node;
    this.#messenger = messenger;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  /** @param isRepeat true if it has had a turn, and so comes before the others */
  add(call: WaitingCall, isRepeat: boolean): void {
    this.#waiting.add(call, isRepeat);
    this.#schedule();
  }

  remove(call: WaitingCall): void {
    if (!this.#waiting.delete(call) || this.#waiting.size > 0) return;
    this.#asked.clear();
    this.#freed.clear();
    this.#hasMetSilence = false;
    this.order.restart();
    this.#cancelPoll?.();
  }

  failAll(error: HearsayError): void {
    for (const call of this.#waiting) call.fail(error);
  }

  /** A call that got a turn has ended. `ms`: its duration, if it has a result. */
  handleEnd(candidate: Candidate, ms: number | undefined, wasRefused: boolean): void {
    this.#running--;
    candidate.running--;
    if (ms !== undefined) {
      if (this.#wasForced) this.#pardonAll();
      candidate.restUntilMs = -Infinity;
      this.#waiting.noteDuration(ms);
    }
    if (wasRefused) candidate.skipUntilMs = this.#node.platform.now() + SKIP_MS;
    if (this.#waiting.size === 0) return;
    this.#freed.add(candidate);
    this.#schedule();
  }

  /** In a microtask, so that calls and answers that come together share their questions. */
  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const advance = (): void => {
      this.#isScheduled = false;
      this.#cancelPoll?.();
      if (this.#waiting.size > 0) this.#advance();
    };
    // The questions must not run in the async context of one of the calls.
    void this.#node.detach(() => Promise.resolve().then(advance));
  }

  #advance(): void {
    const { order, supply } = this;
    const { last, platform } = this.#node;
    const now = platform.now();
    const oldestMs = supply.update(order, now);
    for (const call of oldestMs < now ? this.#waiting : [])
      if (call.startMs > oldestMs) call.fail(supply.emptyError());
    if (this.#waiting.size === 0) return;
    const isForced = this.#resting >= RESTING_MAX || this.#restsEverywhere(now);
    this.#wasForced ||= isForced && supply.size > 0;
    const mayAsk = ({ isPardoned, question, restUntilMs, skipUntilMs }: Candidate): boolean =>
      question === 'none' && now >= skipUntilMs && (isForced || isPardoned || now >= restUntilMs);
    const looksIdle = ({ member, running }: Candidate): boolean =>
      running === 0 && last!.member(member)?.status === 'alive';
    for (const candidate of this.#freed) if (mayAsk(candidate)) this.#ask(candidate, isForced);
    this.#freed.clear();
    while (this.#asked.size < this.#questionsMax) {
      const candidate = order.next(mayAsk, looksIdle);
      if (candidate === undefined) break;
      this.#ask(candidate, isForced);
    }
    if (this.#asked.size === 0) this.#cancelPoll = platform.after(POLL_MS, () => this.#schedule());
  }

  /** If all instances fail, the input is more likely to blame than they are. */
  #restsEverywhere(now: number): boolean {
    return this.order.candidates.every(({ restUntilMs }) => now < restUntilMs);
  }

  /** The input has become good again, so the other instances needn't finish their rest. */
  #pardonAll(): void {
    this.#wasForced = false;
    for (const candidate of this.order.candidates) candidate.isPardoned = true;
  }

  /** If all instances have been busy, or some are down, asking one after another is too slow. */
  get #breadth(): number {
    return this.order.hasLapped || this.#hasMetSilence ? BREADTH : 1;
  }

  /** Grows with the calls that have found a slot, so an overload can't multiply the questions. */
  get #questionsMax(): number {
    return Math.min(Math.max(this.#waiting.size, this.#breadth), BREADTH + this.#running);
  }

  #ask(candidate: Candidate, isForced: boolean): void {
    const { platform } = this.#node;
    const now = platform.now();
    const { length } = this.order.candidates;
    const call = this.#waiting.next(now)!;
    const ageMs = Math.floor(now - call.startMs);
    const asksAll = this.order.hasLapped && length <= BREADTH;
    const shareMs = Math.max(Number(this.order.hasLapped), (ageMs * this.#breadth) / AGE_DIVISOR);
    const patienceMs = Math.floor(Math.min(PATIENCE_MS_MAX, asksAll ? Infinity : shareMs));
    const wanted = candidate.isPardoned ? 1 : Math.ceil(this.#waiting.size / length);
    const priority = this.#waiting.hasTime(call, now) ? ageMs : 0;
    const force = isForced || candidate.isPardoned ? 1 : 0;
    const where = this.#messenger.isForDrain ? ([this.supply.where] as const) : ([] as const);
    const question: TurnQuestion = [this.service, wanted, patienceMs, priority, force, ...where];
    candidate.question = 'open';
    this.#asked.add(candidate);
    const cancel = platform.after(patienceMs + ANSWER_MS, () => {
      candidate.question = 'overdue';
      if (!this.#asked.delete(candidate)) return;
      this.#hasMetSilence = true;
      this.#schedule();
    });
    const end = (answer: unknown): void => {
      cancel();
      candidate.question = 'none';
      this.#asked.delete(candidate);
      this.#handleAnswer(candidate, answer as TurnAnswer | undefined, question);
      this.#schedule();
    };
    this.#messenger
      .send(candidate.member, TURN_QUESTION, question, { timeoutMs: QUESTION_MS })
      .then(end, ({ code }: HearsayError) => end(REFUSALS[code]));
  }

  #handleAnswer(candidate: Candidate, answer: TurnAnswer | undefined, asked: TurnQuestion): void {
    const now = this.#node.platform.now();
    const [, wanted, , , , where] = asked;
    const isListed = this.supply.lists(candidate.member);
    if (answer === 'unlimited' && isListed) return this.#useTurns(candidate, wanted, false);
    if (typeof answer === 'number') {
      const count = Math.min(answer, wanted);
      // An instance checks the `where` of a draining caller itself.
      if (isListed || where !== undefined) return this.#useTurns(candidate, count, true);
      this.#release(candidate, count);
    }
    if (typeof answer === 'object' && answer?.restMs > 0) {
      candidate.restUntilMs = now + answer.restMs;
      this.#resting++;
      return;
    }
    candidate.skipUntilMs = now + SKIP_MS;
    this.supply.handleRefusal(candidate.member, answer === 'leaving', now);
  }

  #useTurns(candidate: Candidate, count: number, areReserved: boolean): void {
    this.#resting = 0;
    const now = this.#node.platform.now();
    for (let call; count >= 1 && (call = this.#waiting.next(now)); count--) {
      this.#running++;
      candidate.running++;
      candidate.isPardoned = false;
      call.start(candidate);
    }
    if (areReserved) this.#release(candidate, count);
  }

  #release(candidate: Candidate, count: number): void {
    if (count < 1) return;
    try {
      this.#messenger.notify(candidate.member, UNUSED_TURNS, [this.service, count], {});
    } catch {
      // This node has left. The turns expire.
    }
  }
}

const REFUSALS: Partial<Record<string, TurnAnswer>> = {
  NO_HANDLER: 'unlimited',
  MEMBER_LEAVING: 'leaving',
};
/**
 * A question may be held for this fraction of its call's wait. So a call's questions grow with the
 * logarithm of its wait, and it loses little if it's held while another instance is free.
 */
const AGE_DIVISOR = 16;
/** Instances at which a caller waits at the same time, once all have been busy. */
const BREADTH = 8;
/** An instance that takes longer to answer may be frozen, so the next one is asked too. */
const ANSWER_MS = 250;
/** An open question keeps a frozen instance from being asked again until it's declared dead. */
const QUESTION_MS = 15_000;
const SKIP_MS = 200;
/** Interval of the checks for a new instance, while there is none to ask. */
const POLL_MS = 50;
/** After so many resting instances in a row, the others probably rest too. */
const RESTING_MAX = 16;
