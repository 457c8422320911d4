/**
 * The last probe of each member, and its round trip.
 *
 * These records explain suspicions to people. The protocol does not read them, so large simulations
 * run without. Round trips of direct pings are smoothed by 1/8, as in RFC 6298.
 */
import { BoundedMap, countDuration, newDurationCounts, type Peer } from '../../core/index.ts';
import type { ProbeFailure } from '../members/accusation.ts';

export interface ProbeRecord {
  /** End of the probe, ms since 1970. */
  readonly at: number;
  /** The path of the ack, or the failure. */
  readonly path: ProbeAnswer | ProbeFailure;
  /** Name of the helper that forwarded the ack. */
  readonly via?: string;
  /** Time from the ping to the ack or the suspicion. */
  readonly tookMs: number;
  /** Round trip of the last direct ping with an ack. */
  readonly rttLastMs?: number;
  /** Smoothed over about eight such pings. */
  readonly rttMs?: number;
}

/** Path of an ack: from the member itself, through a helper, or over a stream. */
export type ProbeAnswer = 'direct' | 'indirect' | 'stream';

/** Records by slot, so that a new instance replaces the record of the previous one. */
export class ProbeRecords {
  /** Oldest first. */
  readonly #records = new BoundedMap<number, StoredProbeRecord>(RECORDS_MAX);
  /** Direct pings with an ack, of all members. */
  readonly roundTrips = newDurationCounts();

  /** Undefined if another instance was probed last. */
  get(slot: number, peer: Peer): ProbeRecord | undefined {
    const stored = this.#records.get(slot);
    return stored?.peer === peer ? stored.record : undefined;
  }

  add(slot: number, peer: Peer, probe: Omit<ProbeRecord, 'rttMs' | 'rttLastMs'>): void {
    if (probe.path === 'direct') countDuration(this.roundTrips, probe.tookMs);
    const before = this.get(slot, peer);
    this.#records.setNewest(slot, { peer, record: { ...roundTrips(before, probe), ...probe } });
  }
}

interface StoredProbeRecord {
  readonly peer: Peer;
  readonly record: ProbeRecord;
}

function roundTrips(
  before: ProbeRecord | undefined,
  { path, tookMs }: Pick<ProbeRecord, 'path' | 'tookMs'>,
): Pick<ProbeRecord, 'rttMs' | 'rttLastMs'> {
  if (path === 'direct') {
    const rttMs = before?.rttMs === undefined ? tookMs : before.rttMs + (tookMs - before.rttMs) / 8;
    return { rttLastMs: tookMs, rttMs };
  }
  if (before?.rttMs === undefined || before.rttLastMs === undefined) return {};
  return { rttLastMs: before.rttLastMs, rttMs: before.rttMs };
}

/** About 150 B each. Larger clusters keep the records of about the last hour. */
const RECORDS_MAX = 4096;
