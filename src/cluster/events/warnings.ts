import { ReportLimit } from '../../core/index.ts';
import { printable } from '../../core/printable.ts';
import type { Platform } from '../platform.ts';
import type { Logger } from './logger.ts';

/** Warnings that a program must see. Without a logger, the process shows them. */
export class Warnings {
  readonly #platform: Platform;
  readonly #logger: Logger | undefined;
  readonly #shown = new ReportLimit();

  constructor(platform: Platform, logger: Logger | undefined) {
    this.#platform = platform;
    this.#logger = logger;
  }

  show(text: string): void {
    if (this.#logger !== undefined) return this.#logger.warn(printable(text));
    // The frames of a stack keep their lines.
    const lines = text.split(/\n(?= {4}at )/);
    this.#platform.warn?.(lines.map(printable).join('\n'));
  }

  showOnce(text: string): void {
    if (this.#shown.isFirst(text)) this.show(text);
  }
}
