/** Decides when received messages start, and keeps a result behind its sender's notifications. */
import type { NodeHandle } from '../../../membership/api/node-handle.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import { NO_REPLY_ID } from '../messages.ts';
import type { SendFeature } from '../protocol.ts';
import { LateCalls } from './late-calls.ts';
import type { ReceivedCall } from './received-call.ts';
import { YieldingQueue } from './yielding-queue.ts';

export class StartOrder {
  readonly #node: NodeHandle;
  readonly #start: (call: ReceivedCall, heldMs: number) => void;
  readonly #late: LateCalls;
  /** Messages of this node. Those of others never pause, so that their sockets slow them down. */
  readonly #own: YieldingQueue;
  #ownNotifications = 0;
  #arrived: ReceivedCall[] = [];

  constructor(
    handle: FeatureHandle<SendFeature>,
    start: (call: ReceivedCall, heldMs: number) => void,
  ) {
    const { node } = handle;
    this.#node = node;
    this.#start = start;
    this.#late = new LateCalls(handle);
    this.#own = new YieldingQueue(node.platform);
  }

  /** It starts in a microtask at the earliest, because handlers may call any method. */
  add(call: ReceivedCall): void {
    const { event } = call;
    if (event.from === this.#node.name) {
      const start = this.#startFromNow(call);
      const notifications = event.number === NO_REPLY_ID ? 1 : 0;
      this.#ownNotifications += notifications;
      this.#own.push(() => {
        this.#ownNotifications -= notifications;
        start();
      });
    } else if (this.#late.note(event)) this.#late.afterHeld(event.from, this.#startFromNow(call));
    else if (this.#arrived.push(call) === 1) void Promise.resolve().then(this.#startArrived);
  }

  /** Runs `step` after the held messages of a member, or now if there are none. */
  afterHeld(from: string, step: () => void): void {
    if (this.#ownNotifications > 0 && from === this.#node.name) this.#own.push(step);
    else this.#late.afterHeld(from, step);
  }

  #startFromNow(call: ReceivedCall): () => void {
    const { platform } = this.#node;
    const atMs = platform.now();
    return () => this.#start(call, platform.now() - atMs);
  }

  readonly #startArrived = (): void => {
    const calls = this.#arrived;
    this.#arrived = [];
    for (const call of calls) this.#start(call, 0);
  };
}
