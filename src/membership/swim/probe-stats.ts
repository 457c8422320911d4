/** Counts probes and records their results, for people and metrics. No decision depends on them. */
import type { Peer } from '../../core/index.ts';
import type { ProtocolCounters } from '../contract/counters.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { ProbePath } from '../contract/events.ts';
import type { ProbeFailure } from '../members/accusation.ts';
import type { ProbeAnswer, ProbeRecords } from './probe-records.ts';
import type { Probe } from './probe.ts';

export class ProbeStats {
  #pingsSent = 0;
  #pingsAnswered = 0;
  /** Undefined in large simulations. */
  records: ProbeRecords | undefined;
  #lazyRare: ReturnType<typeof newRareCounters> | undefined;

  get counts(): ProtocolCounters['probes'] {
    const { indirect, stream, failed } = this.#rare;
    return {
      direct: { sent: this.#pingsSent, answered: this.#pingsAnswered },
      indirect: { ...indirect },
      stream: { ...stream },
      failed: { ...failed },
      roundTrips: this.records?.roundTrips,
    };
  }

  countSent(path: ProbeAnswer): void {
    if (path === 'direct') this.#pingsSent++;
    else this.#rare[path].sent++;
  }

  /** Returns the path that the ack took. */
  recordAck(env: MembershipEnv, probe: Probe, from: Peer, seq: number): ProbeAnswer {
    const { helpers, info, secondPing, slot } = probe;
    const path = seq === probe.streamSeq ? 'stream' : from === info.peer ? 'direct' : 'indirect';
    if (path === 'direct') this.#pingsAnswered++;
    else this.#rare[path].answered++;
    const via = path === 'indirect' ? helpers.find(({ peer }) => peer === from)?.name : undefined;
    const { sentAtMs } = secondPing?.seq === seq ? secondPing : probe;
    this.records?.add(slot, info.peer, { at: env.wallMs, path, via, tookMs: env.now - sentAtMs });
    return path;
  }

  /** Returns a description of the probe for the application. */
  recordFailure(env: MembershipEnv, probe: Probe, how: ProbeFailure, health: number): ProbePath {
    const { info, slot } = probe;
    const path: ProbePath = {
      tookMs: env.now - probe.sentAtMs,
      stream: probe.failure ?? (probe.stage === 'stream' ? 'open' : 'untried'),
      helpers: probe.helpers.map(({ name, failure, tookMs }) => ({ name, met: failure, tookMs })),
      rttMs: this.records?.get(slot, info.peer)?.rttMs,
      health,
    };
    this.#rare.failed[how]++;
    this.records?.add(slot, info.peer, { at: env.wallMs, path: how, tookMs: path.tookMs });
    return path;
  }

  get #rare(): ReturnType<typeof newRareCounters> {
    return (this.#lazyRare ??= newRareCounters());
  }
}

/** Counters that mostly stay zero, so they are created on first use. */
function newRareCounters() {
  return {
    indirect: { sent: 0, answered: 0 },
    stream: { sent: 0, answered: 0 },
    failed: { silence: 0, refused: 0, gone: 0 },
  };
}
