/** Reports calls on the tracing channels of Node.js. */
import { tracingChannel, type TracingChannel } from 'node:diagnostics_channel';
import type { Tracer, Tracing } from '../membership/api/diagnostics.ts';

class ChannelTracer implements Tracer<object> {
  readonly #channel: TracingChannel;

  constructor(name: keyof Tracing) {
    this.#channel = tracingChannel(`hearsay:${name}`);
  }

  /** Asks each part, because not all runtimes have this getter for the whole channel. */
  get hasSubscribers(): boolean {
    const { start, end, asyncStart, asyncEnd, error } = this.#channel;
    return (
      start.hasSubscribers ||
      end.hasSubscribers ||
      asyncStart.hasSubscribers ||
      asyncEnd.hasSubscribers ||
      error.hasSubscribers
    );
  }

  /** With `async`, every call ends with `asyncEnd`, also one that throws at once. */
  trace<C extends object, R>(context: C, run: (context: C) => R | PromiseLike<R>): Promise<R> {
    return this.#channel.tracePromise(async () => run(context), context);
  }
}

export const TRACING: Tracing = {
  publish: new ChannelTracer('publish'),
  send: new ChannelTracer('send'),
  receive: new ChannelTracer('receive'),
  lock: new ChannelTracer('lock'),
  runOnce: new ChannelTracer('runOnce'),
  load: new ChannelTracer('load'),
};
