import type { Report } from '../../../../sim/checkers/checker.ts';

/** Violations found between two checks of an audit. */
export class ViolationBuffer {
  #violations: { readonly node: string; readonly text: string }[] = [];

  add({ node }: { readonly node: string }, text: string): void {
    this.#violations.push({ node, text });
  }

  /** Reports and removes the violations. */
  flush(report: Report): void {
    for (const { node, text } of this.#violations) report(node, text);
    this.#violations = [];
  }
}
