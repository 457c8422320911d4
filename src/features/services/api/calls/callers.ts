/** The calls of `services.send`. Each waits for a turn, and again if it's then refused. */
import { checkCount, checkOptionNames } from '../../../../core/arguments.ts';
import { countDuration, HearsayError, notRunningError } from '../../../../core/index.ts';
import { stoppedError, Xoshiro128 } from '../../../../core/index.ts';
import type { AbortSignalLike } from '../../../../membership/api/node-handle.ts';
import { givenSignal, onAbort } from '../../../../membership/api/subscription.ts';
import { checkTags } from '../../../../membership/contract/config.ts';
import type { Tags } from '../../../../membership/members/member-info.ts';
import type { Messenger, Route, RoutedCall } from '../../../kit/route.ts';
import { checkServiceName } from '../offers.ts';
import { CallQueue } from './call-queue.ts';
import type { Candidate } from './instance-order.ts';
import { Supply, type SupplyParts } from './supply.ts';
import type { WaitingCall } from './waiting-calls.ts';

/** Options for `cluster.services.send`. */
export interface ServiceSendOptions {
  /** Calls only instances that were served or offered with all of these `tags`. */
  readonly where?: Tags | undefined;
  /** Time for the whole call, with its wait for an instance: 1 to 600,000 ms. Default: 10,000. */
  readonly timeoutMs?: number | undefined;
  /** Cancels the call. If it's still waiting, it never starts. See `cluster.send`. */
  readonly signal?: AbortSignalLike | undefined;
  /**
   * How many times to repeat a call whose instance failed or left before it answered. The handler
   * may have run, so it must be idempotent. Default: 0.
   */
  readonly retries?: number | undefined;
}

export interface CallerParts extends SupplyParts {
  readonly messenger: Messenger;
}

export class Callers {
  readonly #parts: CallerParts;
  /** By service and `where`. The idle ones are kept for their order. */
  readonly #queues = new Map<string, CallQueue>();
  readonly #backlog: Backlog = { count: 0, bytes: 0 };
  #random: Xoshiro128 | undefined;

  constructor(parts: CallerParts) {
    this.#parts = parts;
    parts.node.calls.serviceQueues = this.#queues;
    parts.node.events.on('instance-ended', () => {
      for (const queue of this.#queues.values()) queue.failAll(stoppedError('services.send'));
      this.#queues.clear();
      this.#random = undefined;
    });
  }

  /** See `Services.send`. */
  async send(name: string, payload: unknown, options: ServiceSendOptions): Promise<unknown> {
    const { messenger, node } = this.#parts;
    checkServiceName(name);
    checkOptionNames('services.send', options, ['where', 'timeoutMs', 'signal', 'retries']);
    const { where, timeoutMs = TIMEOUT_MS, retries = 0 } = options;
    const signal = givenSignal('services.send', options);
    if (where !== undefined) checkTags(where, undefined, 'where');
    checkCount('services.send: retries', retries, 0);
    if (node.last?.phase !== 'running') throw notRunningError('services.send');
    const route = new ServiceCall(this.#parts, this.#queueOf(name, where), this.#backlog, retries);
    return messenger.send('', name, payload, { timeoutMs, signal }, route);
  }

  #queueOf(service: string, where: Tags = {}): CallQueue {
    const { messenger, node } = this.#parts;
    const key = JSON.stringify([service, where]);
    let queue = this.#queues.get(key);
    if (queue !== undefined) return queue;
    for (const [other, { waiting }] of this.#queues) {
      if (this.#queues.size < QUEUES_MAX) break;
      if (waiting === 0) this.#queues.delete(other);
    }
    this.#random ??= new Xoshiro128(1, node.last!.self.nodeId);
    queue = new CallQueue(node, messenger, new Supply(this.#parts, service, where), this.#random);
    this.#queues.set(key, queue);
    return queue;
  }
}

/** All waiting calls of a node. */
interface Backlog {
  count: number;
  bytes: number;
}

class ServiceCall implements Route, WaitingCall {
  startMs = 0;
  deadlineMs = 0;
  readonly #parts: CallerParts;
  readonly #queue: CallQueue;
  readonly #backlog: Backlog;
  #retries: number;
  #call!: RoutedCall;
  #turn: { readonly candidate: Candidate; readonly atMs: number } | undefined;
  #wait: { resolve(member: string): void; reject(error: HearsayError): void } | undefined;
  /** Set once the handler may have run. No later error may claim that it didn't. */
  #doubt: HearsayError | undefined;
  #withoutHandler: Set<string> | undefined;

  constructor(parts: CallerParts, queue: CallQueue, backlog: Backlog, retries: number) {
    this.#parts = parts;
    this.#queue = queue;
    this.#backlog = backlog;
    this.#retries = retries;
  }

  first(call: RoutedCall): Promise<string> | undefined {
    this.#call = call;
    this.deadlineMs = call.deadlineMs;
    this.startMs = this.#parts.node.platform.now();
    if (call.signal?.aborted) return undefined;
    const { bytes, count } = this.#backlog;
    if (count < WAITING_MAX && bytes + call.bytes <= WAITING_BYTES_MAX) return this.#enqueue(false);
    const text = `services.send "${this.#queue.service}": too many calls are waiting on this node`;
    return Promise.reject(new HearsayError('QUEUE_FULL', `${text}: wait for some to finish`));
  }

  after(error: HearsayError, wasSent: boolean): Promise<string> | undefined {
    const member = this.#turn?.candidate.member;
    const { code } = error;
    const isLost = code === 'MEMBER_UNREACHABLE';
    const isRefused = REFUSALS.includes(code) || (isLost && !wasSent);
    this.#endTurn(false, isRefused || isLost);
    if (code === 'NO_HANDLER') {
      (this.#withoutHandler ??= new Set()).add(member!);
      if (this.#withoutHandler.size >= this.#queue.supply.size && this.#queue.supply.lists(member!))
        throw this.#doubt ?? error;
    }
    if (!isRefused && !(isLost && this.#retries-- > 0)) return undefined;
    if (!isRefused) this.#doubt = error;
    return this.#enqueue(true);
  }

  handleAnswer(): void {
    this.#endTurn(true, false);
  }

  start(candidate: Candidate): void {
    const { calls, platform } = this.#parts.node;
    this.#turn = { candidate, atMs: platform.now() };
    countDuration(calls.serviceWaits, this.#turn.atMs - this.startMs);
    this.#wait!.resolve(candidate.member);
  }

  fail(error: HearsayError): void {
    this.#wait!.reject(error.code === 'NOT_RUNNING' ? error : (this.#doubt ?? error));
  }

  #endTurn(hasResult: boolean, wasRefused: boolean): void {
    if (this.#turn === undefined) return;
    const { atMs, candidate } = this.#turn;
    this.#turn = undefined;
    const ms = hasResult ? this.#parts.node.platform.now() - atMs : undefined;
    this.#queue.handleEnd(candidate, ms, wasRefused);
  }

  #enqueue(isRepeat: boolean): Promise<string> {
    const { last, platform } = this.#parts.node;
    const { bytes, signal } = this.#call;
    if (last?.phase !== 'running') return Promise.reject(stoppedError('services.send'));
    if (signal?.aborted) return Promise.resolve('');
    return new Promise((resolve, reject) => {
      const end = (): void => {
        cancel();
        unlisten();
        this.#backlog.count--;
        this.#backlog.bytes -= bytes;
        this.#queue.remove(this);
      };
      this.#wait = {
        resolve: (member) => (end(), resolve(member)),
        reject: (error) => (end(), reject(error)),
      };
      const leftMs = Math.max(0, this.deadlineMs - platform.now());
      const cancel = platform.after(leftMs, () => this.fail(this.#timeoutError()));
      const unlisten = onAbort(signal, () => this.#wait!.resolve(''));
      this.#backlog.count++;
      this.#backlog.bytes += bytes;
      this.#queue.add(this, isRepeat);
    });
  }

  #timeoutError(): HearsayError {
    const { order, service, supply } = this.#queue;
    if (supply.size === 0) return supply.emptyError();
    const now = this.#parts.node.platform.now();
    const silent = order.candidates.filter(({ question }) => question === 'overdue').length;
    const failing = order.candidates.filter(({ restUntilMs }) => now < restUntilMs).length;
    const counts = { busy: supply.size - silent - failing, unresponsive: silent, failing };
    const found = Object.entries(counts).flatMap(([how, n]) => (n > 0 ? `${n} ${how}` : []));
    const ms = Math.round(this.deadlineMs - this.startMs);
    const text = `no instance was free within ${ms} ms (${found.join(', ')}), so no handler ran`;
    const advice = 'add instances, or raise `concurrency` or `timeoutMs`';
    return new HearsayError('QUEUE_FULL', `services.send "${service}": ${text}: ${advice}`);
  }
}

/** Errors that say that the handler didn't run, and that another instance may take the call. */
const REFUSALS = ['MEMBER_LEAVING', 'NO_SUCH_MEMBER', 'NO_HANDLER', 'QUEUE_FULL'];
/** The same as for `ring.send`, which also waits. */
const TIMEOUT_MS = 10_000;
/** As many calls as may be open to one member, and as many bytes. */
const WAITING_MAX = 65_536;
const WAITING_BYTES_MAX = 128 * 2 ** 20;
/** Idle queues beyond this number are dropped, because a `where` may contain an id. */
const QUEUES_MAX = 256;
