import { isLive, type Peer } from '../../core/index.ts';
import { healthyFor } from './checker.ts';
import type { Checker, Observed, ObservedNode, Report } from './checker.ts';

interface Crash {
  readonly atMs: number;
  readonly name: string;
  readonly instance: Peer;
  /** Names of the nodes that held a connection to it. */
  readonly watchers: readonly string[];
}

/**
 * From `boundMs` after a watched member crashes, no member lists it as live. Only members and
 * watchers count that have been healthy since the crash and aren't leaving.
 */
export class WatchedCrash implements Checker {
  readonly name = 'watched-crash';
  readonly #boundMs: number;
  readonly #crashes: Crash[] = [];

  constructor(options: { readonly boundMs: number }) {
    this.#boundMs = options.boundMs;
  }

  handleCrash(crash: Crash): void {
    this.#crashes.push(crash);
  }

  observe(run: Observed, report: Report): void {
    for (const { atMs, instance, name, watchers } of this.#crashes) {
      const sinceMs = run.elapsedMs - atMs;
      if (sinceMs < this.#boundMs) continue;
      const members = healthyFor(run, sinceMs).filter((node) => listsAsLive(node, node.self));
      if (!members.some((node) => watchers.includes(node.name))) continue;
      for (const node of members.filter((one) => listsAsLive(one, instance)))
        report(node.name, `${name} is listed as live, but it crashed at ${atMs} ms`);
    }
  }
}

function listsAsLive(node: ObservedNode, instance: Peer): boolean {
  return node.members().some(({ peer, status }) => peer === instance && isLive(status));
}
