/** A handler threw or a checker reported a violation. The run has ended. */
export class RunError extends Error {
  override readonly name: string = 'RunError';
  /** The problem and the node, without time and seed. */
  readonly summary: string;
  readonly seed: number;
  /** Milliseconds since the start of the simulation. */
  readonly elapsedMs: number;
  /** Name of the node; empty if the problem isn't specific to one. */
  readonly node: string;

  constructor(what: string, seed: number, elapsedMs: number, node: string, cause?: unknown) {
    const reason = cause instanceof Error ? `: ${cause.message}` : '';
    const summary = `${what}${reason}${node === '' ? '' : ` (node ${node})`}`;
    super(
      `${summary}, ${elapsedMs} ms after the start. ` +
        `To reproduce it, run the same simulation with seed ${seed}.`,
      { cause },
    );
    this.summary = summary;
    this.seed = seed;
    this.elapsedMs = elapsedMs;
    this.node = node;
  }
}
