import { watchedNodes } from '../../src/lab/playground/scenes.ts';
import { flightMsMax } from '../../src/lab/playground/packet-log.ts';
import type { Recording } from '../../src/lab/playground/recording.ts';
import { advanceToEnd, plannedEndMs, wholeScenarioFile } from '../../src/lab/playground/run-end.ts';
import { PlaygroundRun } from '../../src/lab/playground/run.ts';
import type { Click } from '../../src/lab/playground/clicks.ts';
import type {
  Curve,
  OpenRequest,
  RunExport,
  ShowRequest,
  WorkerNotice,
} from './worker-messages.ts';

/** Longest time that a request waits, unless one step takes longer. */
const SLICE_MS = 12;
/** Simulated time between two looks at the clock. */
const STEP_MS = 5;
/** Simulated time for which a changed reading stands out. */
const FRESH_MS = 1000;
/** Points of the curve. The chart can show a quarter of them. */
const CURVE_POINTS = 800;

/**
 * Computes a run in slices. News is computed to its end at once, which shows how long it takes.
 * Member lists are computed up to the shown moment, so that actions continue the run.
 */
export class RunComputer {
  readonly #notify: (notice: WorkerNotice) => void;
  #run: PlaygroundRun | undefined;
  #recording: Recording = {};
  #requested: OpenRequest | undefined;
  #openId = 0;
  #neededMs = 0;
  #hasEnded = false;
  #isComputing = false;

  constructor(notify: (notice: WorkerNotice) => void) {
    this.#notify = notify;
  }

  /** Its changes cover only what has been computed. */
  export(): RunExport {
    this.#openRequested();
    return { scenario: wholeScenarioFile(this.#run!), changes: this.#run!.knownChanges };
  }

  /** Opens the newest of the waiting requests, because a slider sends many. */
  open(request: OpenRequest): void {
    if (this.#requested === undefined) setTimeout(() => this.#openRequested());
    this.#requested = request;
  }

  #openRequested(): void {
    if (this.#requested === undefined) return;
    const { build, clicks, id, settings } = this.#requested;
    this.#openId = id;
    this.#requested = undefined;
    const run = this.#run;
    if (run !== undefined && isContinued(run, settings, clicks)) {
      for (const { atMs, ...action } of clicks.slice(run.clicks.length)) {
        run.advanceTo(atMs - 1);
        run.act(action);
      }
    } else {
      this.#run = new PlaygroundRun(settings, clicks, build);
      this.#recording = this.#run.record();
    }
    this.#hasEnded = false;
    this.#report();
    this.#continue();
  }

  show({ aheadMs, messagesMs, ms, node }: ShowRequest): void {
    if (this.#run === undefined) this.#openRequested();
    const run = this.#run!;
    const { events, messages, packets, readings, tables } = this.#recording;
    // A message by TCP is known only when it has arrived.
    this.#neededMs = ms + aheadMs + (packets === undefined ? 0 : flightMsMax(run.settings));
    const values = new Uint16Array(run.frameLength);
    const atMs = Math.min(ms, run.elapsedMs);
    run.frameAt(atMs, values);
    const isOver = this.#hasEnded && ms >= run.elapsedMs;
    this.#notify({
      type: 'frame',
      ms: atMs,
      question: run.settings.question,
      values,
      status: run.statusAt(atMs, isOver),
      messages: messages?.between(atMs - messagesMs, atMs) ?? [],
      log: events?.until(atMs) ?? [],
      readings: readings?.at(atMs),
      earlier: readings?.at(atMs - FRESH_MS),
      closeUp: packets && {
        // A run that has ended leaves no packet in the air.
        packets: isOver ? [] : packets.at(atMs),
        quietUntilMs: isOver ? Infinity : packets.quietUntil(atMs),
        table: tables?.at(atMs, node) ?? [],
        countdowns: watchedNodes(run.settings, run.clicks).flatMap(
          (member) => tables?.countdownsAt(atMs, member) ?? [],
        ),
      },
    });
    this.#continue();
  }

  #continue(): void {
    if (!this.#isComputing && this.#isNeeded(this.#run!)) this.#compute();
  }

  #compute(): void {
    const run = this.#run!;
    const startedAt = performance.now();
    while (this.#isNeeded(run) && performance.now() - startedAt < SLICE_MS) {
      this.#hasEnded = !advanceToEnd(run, STEP_MS);
    }
    this.#isComputing = this.#isNeeded(run);
    this.#report();
    if (this.#isComputing) setTimeout(() => this.#compute());
  }

  #isNeeded(run: PlaygroundRun): boolean {
    const isWanted = plannedEndMs(run) === undefined || run.elapsedMs < this.#neededMs;
    return !this.#hasEnded && isWanted;
  }

  #report(): void {
    const run = this.#run!;
    const { elapsedMs: computedMs, traceHash } = run;
    const endMs = this.#hasEnded ? computedMs : (plannedEndMs(run) ?? computedMs);
    const hasEnded = this.#hasEnded;
    const curve = curveOf(run, endMs);
    const progress = { computedMs, endMs, hasEnded, traceHash, curve };
    this.#notify({ type: 'progress', id: this.#openId, progress });
  }
}

/** True if the open run only needs the new clicks, which lie in its future. */
function isContinued(
  run: PlaygroundRun,
  settings: OpenRequest['settings'],
  clicks: readonly Click[],
): boolean {
  const known = run.clicks.length;
  return (
    JSON.stringify(settings) === JSON.stringify(run.settings) &&
    clicks.length > known &&
    JSON.stringify(clicks.slice(0, known)) === JSON.stringify(run.clicks) &&
    clicks[known]!.atMs > run.elapsedMs
  );
}

function curveOf(run: PlaygroundRun, endMs: number): Curve {
  const ms = Array.from({ length: CURVE_POINTS + 1 }, (_, i) => (i * endMs) / CURVE_POINTS);
  return { ms, known: ms.map((at) => run.knownAt(Math.min(at, run.elapsedMs))) };
}
