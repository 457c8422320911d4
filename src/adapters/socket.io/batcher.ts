/**
 * Joins the messages of one synchronous run of code into JSON arrays. The first message is left to
 * the caller, so it leaves without delay.
 */
export class Batcher {
  readonly #send: (json: string) => void;
  /** JSON of the waiting messages, without the closing bracket. */
  #json = '';
  #isCollecting = false;

  constructor(send: (json: string) => void) {
    this.#send = send;
  }

  /** Returns false if the caller must call `flush`, and then send the message itself. */
  add(json: string): boolean {
    if (!this.#isCollecting) {
      this.#isCollecting = true;
      // Not `setImmediate` or `queueMicrotask`, because tests of programs replace those.
      void Promise.resolve().then(this.#end);
      return false;
    }
    if (json.length > MESSAGE_LENGTH_MAX) return false;
    this.#json += (this.#json === '' ? '[' : ',') + json;
    if (this.#json.length > BATCH_LENGTH_MAX) this.flush();
    return true;
  }

  readonly flush = (): void => {
    if (this.#json === '') return;
    const json = `${this.#json}]`;
    this.#json = '';
    this.#send(json);
  };

  readonly #end = (): void => {
    this.#isCollecting = false;
    this.flush();
  };
}

/** Characters of a message. A longer one gains nothing in a batch. */
const MESSAGE_LENGTH_MAX = 8000;
/** Characters after which a batch leaves. In ASCII it then fits one fragment of `notify`. */
const BATCH_LENGTH_MAX = 50_000;
