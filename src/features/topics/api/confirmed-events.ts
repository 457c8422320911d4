/** Waits until another member has an event, for a publisher that may be gone in a moment. */
import { HearsayError, ReportLimit } from '../../../core/index.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import type { FeatureHandle } from '../../kit/feature-handle.ts';
import type { TopicFeature } from '../protocol.ts';

export class ConfirmedEvents {
  readonly #handle: FeatureHandle<TopicFeature>;
  readonly #waiters = new Fifo<{ readonly seq: number; readonly end: (is: boolean) => void }>();
  readonly #warnings = new ReportLimit(WARNING_MS);

  constructor(handle: FeatureHandle<TopicFeature>) {
    this.#handle = handle;
    handle.events.on('events-confirmed', ({ isKept, seq }) => this.#end(seq, isKept));
    handle.events.on('instance-ended', () => this.#end(Infinity, false));
  }

  /** Rejects with WRITE_UNCONFIRMED, and also logs that, because nobody may be awaiting it. */
  async wait(topic: string, seq: number): Promise<void> {
    const { node } = this.#handle;
    node.calls.openWrites++;
    const isKept = await new Promise<boolean>((end) => {
      if (node.last?.phase === 'stopped') return end(false);
      this.#waiters.push({ seq, end });
      this.#handle.later({ whileLeaving: true })(({ confirmation }, env) =>
        confirmation.await(env, seq),
      );
    });
    node.calls.openWrites--;
    if (isKept) return;
    const text =
      `publish: no other member has confirmed the event on ${JSON.stringify(topic)}, so it may ` +
      'be lost: check that the application is running in the same cluster';
    if (this.#warnings.add(node.platform.now()) > 0) node.warn(text);
    throw new HearsayError('WRITE_UNCONFIRMED', text);
  }

  #end(seq: number, isKept: boolean): void {
    while (this.#waiters.length > 0 && this.#waiters.head!.seq <= seq)
      this.#waiters.shift()!.end(isKept);
  }
}

const WARNING_MS = 10_000;
