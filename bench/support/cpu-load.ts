/** CPU load of this process. Measured times depend on it. */
export class CpuLoad {
  readonly #cpuMs = cpuMs();
  readonly #begun = performance.now();

  /** One core is 100 %. */
  get text(): string {
    const share = (cpuMs() - this.#cpuMs) / (performance.now() - this.#begun);
    return `process ${Math.round(100 * share)} % busy`;
  }
}

/** CPU time of all threads of this process so far. */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
