/**
 * Checks that writes count when all clocks are right: a write to the shared map that nothing has
 * disturbed holds at every member a minute later, whatever an earlier clock wrote.
 */
import type { HeldEntry, Peer } from '../../../../core/index.ts';
import type { HearsayEvent } from '../../../../cluster/protocol/features.ts';
import { membersFor } from '../../../../sim/checkers/checker.ts';
import type { Checker, Observed, Report } from '../../../../sim/checkers/checker.ts';
import type { HearsaySimulationHost, HearsaySimulation } from '../hearsay-simulation.ts';

interface LastWrite {
  readonly atMs: number;
  readonly writer: HearsaySimulationHost;
  /** Route to the instance that wrote. */
  readonly self: Peer;
  /** Undefined: the key was deleted. */
  readonly content: string | undefined;
  /** False if another write or a fault came shortly before. */
  readonly isUndisturbed: boolean;
}

export class WriteAudit implements Checker {
  readonly name = 'last-write';
  readonly #hosts: Iterable<HearsaySimulationHost>;
  readonly #lastWrites = new Map<string, LastWrite>();
  #quietSinceMs = Infinity;

  constructor(hosts: Iterable<HearsaySimulationHost>) {
    this.#hosts = hosts;
  }

  handleEvent(writer: HearsaySimulationHost, event: HearsayEvent, atMs: number): void {
    if (event.type !== 'map-changed' || event.stamp?.by !== writer.nodeId) return;
    if (!event.key.startsWith(LAST_WRITES_PREFIX)) return;
    const beforeMs = this.#lastWrites.get(event.key)?.atMs ?? 0;
    const isUndisturbed = atMs - Math.max(beforeMs, this.#quietSinceMs) >= SETTLE_MS;
    const { protocol, self } = writer;
    const content = contentOf(protocol.heldData(), event.key);
    this.#lastWrites.set(event.key, { atMs, writer, self, content, isUndisturbed });
  }

  observe(run: Observed, report: Report): void {
    this.#quietSinceMs = run.quietSinceMs ?? Infinity;
    if (this.#lastWrites.size === 0) return;
    if (run.elapsedMs - this.#quietSinceMs < BOUND_MS || !this.#areClocksRight()) return;
    const members = membersFor(run, BOUND_MS);
    for (const [key, { atMs, content, isUndisturbed, self, writer }] of this.#lastWrites) {
      const author = members.find((node) => node.self === self);
      if (!isUndisturbed || author === undefined || run.elapsedMs - atMs < BOUND_MS) continue;
      for (const node of members) {
        const held = contentOf(node.heldData(), key);
        if (held === content || node.cluster !== author.cluster) continue;
        report(node.name, `shared key ${key} is ${held}, but ${writer.name} last wrote ${content}`);
      }
    }
  }

  #areClocksRight(): boolean {
    for (const { isUp, wallSkewMs } of this.#hosts) {
      if (isUp && Math.abs(wallSkewMs) > SKEW_MS_MAX) return false;
    }
    return true;
  }
}

export function auditWrites(simulation: HearsaySimulation): WriteAudit {
  const audit = new WriteAudit(simulation.hosts);
  simulation.on((host, event) => {
    audit.handleEvent(host, event as HearsayEvent, simulation.elapsedMs);
  });
  return audit;
}

function contentOf(entries: Iterable<HeldEntry>, key: string): string | undefined {
  for (const entry of entries) {
    if (entry.owner === undefined && entry.key === key) return entry.content;
  }
  return undefined;
}

/** Other keys may be deleted by nodes that do not have them, without an event. */
export const LAST_WRITES_PREFIX = 'clock';
/** Time in which all nodes must agree, as for other state. */
const BOUND_MS = 60_000;
/** Time for a write to arrive, and for members to see that a clock is right again. */
const SETTLE_MS = 10_000;
/** Members accept writes from a clock that is five minutes ahead. */
const SKEW_MS_MAX = 60_000;
