/**
 * The last probe of each member, and its round trip.
 *
 * These records explain suspicions to people. The protocol does not read them, so large simulations
 * run without. Round trips of direct pings are smoothed by 1/8, as in RFC 6298.
 */
import { BoundedMap, countDuration, newDurationCounts, type Peer } from '../../core/index.ts';
import type { ProbeFailure } from '../members/accusation.ts';

/** Result of a probe, the ping that this node sends to check that a member is alive. */
export interface ProbeRecord {
  /** When the probe finished, in ms since 1970. */
  readonly at: number;
  /**
   * How the member answered: `direct`, `indirect` (through the member `via`) or `stream` (over
   * TCP). If it did not answer, how the probe failed.
   */
  readonly path: ProbeAnswer | ProbeFailure;
  /** Name of the member that forwarded the answer. */
  readonly via?: string;
  /** Time from the ping to the answer or the suspicion, in ms. */
  readonly tookMs: number;
  /** Round-trip time of the last direct ping that was answered, in ms. */
  readonly rttLastMs?: number;
  /** Round-trip time in ms, smoothed over about eight direct pings. */
  readonly rttMs?: number;
}

/** How an ack arrived: directly from the member, through another member, or over TCP. */
export type ProbeAnswer = 'direct' | 'indirect' | 'stream';

/** Records by slot, so that a new instance replaces the record of the previous one. */
export class ProbeRecords {
  /** Oldest first. */
  readonly #records = new BoundedMap<number, StoredProbeRecord>(RECORDS_MAX);
  /** Direct pings with an ack, of all members. */
  readonly roundTrips = newDurationCounts();
  readonly #onChange: ((slot: number) => void) | undefined;

  constructor(onChange?: (slot: number) => void) {
    this.#onChange = onChange;
  }

  /** Undefined if another instance was probed last. */
  get(slot: number, peer: Peer): ProbeRecord | undefined {
    const stored = this.#records.get(slot);
    if (stored?.peer !== peer) return undefined;
    const { via, ...probe } = stored.probe;
    return { ...stored.roundTrip, ...probe, ...(via === undefined ? {} : { via }) };
  }

  add(slot: number, peer: Peer, probe: ProbeResult): void {
    const before = this.#records.get(slot);
    let roundTrip = before?.peer === peer ? before.roundTrip : undefined;
    if (probe.path === 'direct') {
      const { tookMs } = probe;
      countDuration(this.roundTrips, tookMs);
      const rttMs = roundTrip?.rttMs ?? tookMs;
      roundTrip = { rttLastMs: tookMs, rttMs: rttMs + (tookMs - rttMs) / 8 };
    }
    this.#records.setNewest(slot, { peer, probe, roundTrip });
    this.#onChange?.(slot);
  }
}

interface ProbeResult extends Pick<ProbeRecord, 'at' | 'path' | 'tookMs'> {
  readonly via?: string | undefined;
}

/** In parts, because each probe writes a record, and few are read. */
interface StoredProbeRecord {
  readonly peer: Peer;
  readonly probe: ProbeResult;
  readonly roundTrip: Pick<ProbeRecord, 'rttMs' | 'rttLastMs'> | undefined;
}

/** About 200 B each. Larger clusters keep the records of about the last hour. */
const RECORDS_MAX = 4096;
