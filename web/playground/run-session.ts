import { signal } from '@preact/signals';
import type { Click } from '../../src/lab/playground/clicks.ts';
import type { PlaygroundSettings } from '../../src/lab/playground/settings.ts';
import { VERSION } from './version.ts';
import type {
  Frame,
  RunExport,
  RunProgress,
  ShowRequest,
  WorkerNotice,
  WorkerRequest,
} from './worker-messages.ts';

/** A run in a worker, with the state of its nodes at the shown moment. */
export class RunSession {
  readonly frame = signal<Frame>({
    ms: 0,
    question: 'news',
    values: new Uint16Array(),
    status: { type: 'idle' },
    messages: [],
    log: [],
  });
  readonly progress = signal<RunProgress>(NOTHING_YET);
  readonly failure = signal<string | undefined>(undefined);
  readonly #worker = startWorker();
  /** One frame is requested at a time, and the newest moment is next. */
  #isWaiting = false;
  #next: ShowRequest | undefined;
  #openId = 0;
  /** The worker answers in the order of the requests. */
  readonly #exports: ((run: RunExport) => void)[] = [];

  constructor() {
    this.#worker.addEventListener('message', ({ data }) => this.#receive(data as WorkerNotice));
    this.#worker.addEventListener('error', ({ message }) => (this.failure.value = message));
  }

  open(settings: PlaygroundSettings, clicks: readonly Click[]): void {
    this.progress.value = { ...this.progress.peek(), hasEnded: false };
    this.#send({ type: 'open', id: ++this.#openId, settings, clicks, build: `hearsay ${VERSION}` });
    if (!this.#isWaiting) this.#requestFrame();
  }

  /** Sets the moment of {@link frame}. */
  show(moment: Omit<ShowRequest, 'type'>): void {
    this.#next = { type: 'show', ...moment };
    if (!this.#isWaiting && this.#openId > 0) this.#requestFrame();
  }

  async export(): Promise<RunExport> {
    return new Promise((resolve) => {
      this.#exports.push(resolve);
      this.#send({ type: 'export' });
    });
  }

  close(): void {
    this.#worker.terminate();
  }

  #requestFrame(): void {
    this.#isWaiting = this.#next !== undefined;
    if (this.#next !== undefined) this.#send(this.#next);
    this.#next = undefined;
  }

  #receive(notice: WorkerNotice): void {
    if (notice.type === 'progress' && notice.id === this.#openId) {
      this.progress.value = notice.progress;
    }
    if (notice.type === 'export') this.#exports.shift()!(notice);
    if (notice.type !== 'frame') return;
    this.frame.value = notice;
    this.#requestFrame();
  }

  #send(request: WorkerRequest): void {
    this.#worker.postMessage(request, []);
  }
}

export function startWorker(): Worker {
  return new Worker(new URL('./simulation-worker.ts', import.meta.url), { type: 'module' });
}

const NOTHING_YET: RunProgress = {
  computedMs: 0,
  endMs: 0,
  hasEnded: false,
  traceHash: '',
  curve: { ms: [], known: [] },
};
