/**
 * Checks that every entry has its large value, and that this matches its hash. After some time
 * without faults, no node has a value without an entry. `DataAgreement` checks that the entries
 * spread.
 */
import { HASH_BYTES, contentHash, contentKey } from '../../../../features/state/entries/content.ts';
import { isInline, type HeldValue } from '../../../../features/state/entries/value.ts';
import type { Content } from '../../../../core/index.ts';
import { referenceOf, type Entry } from '../../../../features/state/entries/entry.ts';
import { healthyFor, isMember } from '../../../../sim/checkers/checker.ts';
import type { Checker, Observed, ObservedNode, Report } from '../../../../sim/checkers/checker.ts';
import { pureCrypto } from '../../../../sim/sha256.ts';
import type { HearsaySimulation } from '../hearsay-simulation.ts';

/** A node's entries with large values, each with the value that it reads. */
type LargeEntries = Iterable<readonly [Entry, HeldValue | undefined]>;

interface ValueSnapshot {
  readonly referencedBytes: number;
  readonly bytes: number;
  /** Time at which either last changed. A value may be replaced between two checks. */
  readonly changedMs: number;
}

export class LargeValueAudit implements Checker {
  readonly name = 'values';
  readonly #entriesOf: (node: string) => LargeEntries;
  readonly #snapshots = new Map<string, ValueSnapshot>();
  #nextMs = 0;
  readonly #verified = new WeakSet<Content>();
  readonly #hashes = new WeakMap<Uint8Array, Uint8Array>();

  constructor(entriesOf: (node: string) => LargeEntries) {
    this.#entriesOf = entriesOf;
  }

  observe(run: Observed, report: Report): void {
    if (run.elapsedMs < this.#nextMs) return;
    this.#nextMs = run.elapsedMs + EVERY_MS;
    for (const node of run.nodes) {
      if (node.isUp) this.#observeNode(node, run.elapsedMs, report);
      else this.#snapshots.delete(node.name);
    }
    for (const { name } of healthyFor(run, KEPT_MS).filter(isMember)) {
      const { bytes, changedMs, referencedBytes } = this.#snapshots.get(name)!;
      const sameMs = run.elapsedMs - Math.max(run.quietSinceMs ?? Infinity, changedMs);
      if (sameMs >= KEPT_MS && bytes > referencedBytes)
        report(name, `it stores ${bytes} bytes of values but references only ${referencedBytes}`);
    }
  }

  #observeNode(node: ObservedNode, elapsedMs: number, report: Report): void {
    const lengths = new Map<string, number>();
    for (const [entry, value] of this.#entriesOf(node.name)) {
      if (value === undefined || isInline(value))
        report(node.name, `${nameOf(entry)} has no value`);
      else if (
        contentKey(value.content.reference) !== contentKey(referenceOf(entry)!) ||
        !this.#matchesHash(value.content)
      )
        report(node.name, `${nameOf(entry)} differs from what was written`);
      else lengths.set(contentKey(value), value.length);
    }
    const referencedBytes = lengths.values().reduce((sum, length) => sum + length, 0);
    const usage = [...node.holdings()].find(({ what }) => what === 'bytes of large values');
    const [bytes, before] = [usage?.count ?? 0, this.#snapshots.get(node.name)];
    if (before?.referencedBytes !== referencedBytes || before.bytes !== bytes)
      this.#snapshots.set(node.name, { referencedBytes, bytes, changedMs: elapsedMs });
  }

  /** Nodes share the chunk objects, so each chunk is hashed only once. */
  #matchesHash(content: Content): boolean {
    if (this.#verified.has(content)) return true;
    const { chunks, reference } = content;
    const list = new Uint8Array(chunks.length * HASH_BYTES);
    for (const [i, chunk] of chunks.entries()) list.set(this.#hashOfChunk(chunk), i * HASH_BYTES);
    let length = 0;
    for (const chunk of chunks) length += chunk.length;
    const isTrue =
      length === reference.length && contentHash(length, list, pureCrypto) === reference.hash;
    if (isTrue) this.#verified.add(content);
    return isTrue;
  }

  #hashOfChunk(chunk: Uint8Array): Uint8Array {
    const known = this.#hashes.get(chunk);
    if (known !== undefined) return known;
    const hash = pureCrypto.sha256(chunk);
    this.#hashes.set(chunk, hash);
    return hash;
  }
}

/** Checks a run. */
export function auditValues(simulation: HearsaySimulation): LargeValueAudit {
  return new LargeValueAudit((name) => {
    const { protocol } = simulation.host(name);
    // Reads large entries only if the node has state, because reading would create that feature.
    for (const _ of protocol.heldData()) return protocol.data.largeEntries();
    return [];
  });
}

function nameOf(entry: Entry): string {
  return entry.type === 'map' ? `shared ${entry.key}` : `${entry.owner} ${entry.key}`;
}

/** Rare checks are enough, because a wrong value stays wrong. */
const EVERY_MS = 5_000;
/** Values without a reference are kept for a minute, and deleted within two more. */
const KEPT_MS = 3 * 60_000;
