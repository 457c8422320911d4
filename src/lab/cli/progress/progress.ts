import type { Language } from '../../../cli/text/language.ts';
import { fit, padEnd } from '../../../cli/text/width.ts';
import { PROGRESS_TEXTS, type ProgressTexts } from '../text/progress-texts.ts';

/** A progress bar on stderr. Without a terminal, it is one line a minute. */
export class Progress {
  readonly texts: ProgressTexts;
  readonly #total: number;
  readonly #unit: string;
  readonly #work: number;
  readonly #startMs = Date.now();
  #done = 0;
  #workDone = 0;
  #shownMs = this.#startMs;

  /** @param work sum of the work of all units, if some take longer than others */
  constructor(lang: Language, total: number, unit: keyof ProgressTexts['units'], work = total) {
    this.texts = PROGRESS_TEXTS[lang];
    this.#total = total;
    this.#unit = this.texts.units[unit];
    this.#work = work;
  }

  /** Counts one more unit as done. */
  step(note = '', work = 1): void {
    this.#done++;
    this.#workDone += work;
    this.update((nowMs) => this.#text(nowMs) + (note === '' ? '' : this.texts.comma + note));
  }

  /** Shows a text in the place of the bar, as often as the bar would change. */
  update(textAt: (nowMs: number) => string): void {
    const nowMs = Date.now();
    const { isTTY } = process.stderr;
    if (nowMs - this.#shownMs < (isTTY ? INTERVAL_MS : LINE_INTERVAL_MS)) return;
    this.#shownMs = nowMs;
    if (isTTY) this.show(textAt(nowMs));
    else process.stderr.write(`${textAt(nowMs)}\n`);
  }

  /** Shows a text until the next step. */
  show(text: string): void {
    if (process.stderr.isTTY) process.stderr.write(`\r${padEnd(fit(text, COLUMNS), COLUMNS)}`);
  }

  /** Removes the bar from the screen. */
  clear(): void {
    this.show('');
    if (process.stderr.isTTY) process.stderr.write('\r');
  }

  /** `[####------] 800 of 2000 seeds, 42/s, 29 s left` */
  #text(nowMs: number): string {
    const share = this.#workDone / this.#work;
    const filled = Math.floor(share * BAR_COLUMNS);
    const bar = '#'.repeat(filled) + '-'.repeat(BAR_COLUMNS - filled);
    const passedMs = nowMs - this.#startMs;
    const perSecond = this.#done / (passedMs / 1000);
    const parts = [this.texts.done(this.#done, this.#total, this.#unit)];
    if (perSecond >= 1) parts.push(this.texts.rate(perSecond.toFixed(0)));
    if (share >= SHARE_MIN) parts.push(this.texts.left(passedMs / share - passedMs));
    return `[${bar}] ${parts.join(this.texts.comma)}`;
  }
}

const INTERVAL_MS = 200;
const LINE_INTERVAL_MS = 60_000;
/** The first runs are slow, so they say little about the others. */
const SHARE_MIN = 0.05;
const BAR_COLUMNS = 20;
const COLUMNS = 78;
