/** Prints failures in full, and otherwise only the progress, the missing tools and the sum. */
import { MinimalReporter } from 'vitest/node';
import type { TestCase, TestModule, TestSpecification } from 'vitest/node';

/** Maximum number of lines about the progress. */
const STEPS = 20;

export class QuietReporter extends MinimalReporter {
  readonly #skipReasons = new Set<string>();
  #files = 0;
  #endedFiles = 0;

  override onTestRunStart(files: readonly TestSpecification[]): void {
    super.onTestRunStart(files);
    this.#skipReasons.clear();
    this.#files = files.length;
    this.#endedFiles = 0;
  }

  override onTestCaseResult(test: TestCase): void {
    super.onTestCaseResult(test);
    const result = test.result();
    const reason = result.state === 'skipped' ? result.note : undefined;
    if (reason === undefined || this.#skipReasons.has(reason)) return;
    this.#skipReasons.add(reason);
    this.log(`skipped: each test that ${reason}`);
  }

  override onTestModuleEnd(file: TestModule): void {
    super.onTestModuleEnd(file);
    const ended = ++this.#endedFiles;
    if (ended % Math.ceil(this.#files / STEPS) !== 0) return;
    const seconds = Math.round((performance.now() - this.start) / 1000);
    this.log(`${ended} of ${this.#files} files, ${seconds} s`);
  }
}
