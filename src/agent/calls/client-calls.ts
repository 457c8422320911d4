import type { ServerResponse } from 'node:http';
import { HearsayError } from '../../core/index.ts';

/** Limits the calls that an agent makes for its clients, and cancels those that they abandon. */
export class ClientCalls {
  /** Calls whose responses haven't been read to their end. */
  #open = 0;

  /**
   * Returns a signal that aborts when the response ends, or the client disconnects.
   *
   * @throws HearsayError TOO_MANY_REQUESTS
   */
  admit(response: ServerResponse): AbortSignal {
    if (response.destroyed) return AbortSignal.abort();
    if (this.#open >= CALLS_MAX) {
      const text = `${CALLS_MAX} calls are already open through this daemon: wait for one to end`;
      throw new HearsayError('TOO_MANY_REQUESTS', text);
    }
    const controller = new AbortController();
    this.#open++;
    response.once('close', () => {
      this.#open--;
      controller.abort();
    });
    return controller.signal;
  }
}

/** Each has a result of up to 1 MiB, and an instance queues 128 MiB for one caller. */
const CALLS_MAX = 128;
