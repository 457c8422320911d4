/** For each system, the setting that decides how soon it detects a failure. */

/** How often a member probes, and how long it waits for the ack. */
export interface ProbeSettings {
  readonly probeIntervalMs: number;
  readonly probeTimeoutMs: number;
}

/** Options of any advised design, by their names in scenarios. */
export interface AdvisedSettings extends Partial<ProbeSettings> {
  readonly nodeTimeoutMs?: number;
  readonly phiThreshold?: number;
}

/** Detection takes longer, roughly in proportion, if the value of the knob grows. */
export interface Knob<S extends AdvisedSettings = AdvisedSettings> {
  readonly design: AdvisedDesign;
  readonly option: Exclude<keyof AdvisedSettings, 'probeTimeoutMs'>;
  /** The value at which the search begins. */
  readonly first: number;
  /** Smallest cluster that can detect a failure. */
  readonly nodesMin: number;
  /** The file of the real system that takes the settings. */
  readonly file: string;
  range(rttMs: number): readonly [low: number, high: number];
  settings(value: number, rttMs: number): S;
  /** The settings as they are written in `file`. */
  native(settings: S): string;
  /**
   * Time before the failure, if not 30 s. All simulated nodes start together, so a fixed time would
   * always meet the same phase of their timers.
   *
   * @param random a number from 0 to 1
   */
  beforeMs?(value: number, random: number): number;
}

export const ADVISED_DESIGNS = ['hearsay', 'serf', 'redis-cluster', 'cassandra'] as const;
export type AdvisedDesign = (typeof ADVISED_DESIGNS)[number];

/** Shortest wait for a reply, because the slowest takes 1.2 round trips. */
const TIMEOUT_RTTS = 1.25;
/** A probe interval must be longer than its timeout. */
const INTERVAL_RTTS = 1.3;
/** Leaves three round trips for a reply, which takes longer on a busy machine. */
export const RTTS_SAFE = 6;

export const HEARSAY_KNOB: Knob<ProbeSettings> = {
  design: 'hearsay',
  option: 'probeIntervalMs',
  first: 1000,
  nodesMin: 2,
  file: 'agent.yaml',
  range: (rttMs) => [Math.max(50, Math.ceil(INTERVAL_RTTS * rttMs)), Infinity],
  settings: (probeIntervalMs, rttMs) => ({
    probeIntervalMs,
    probeTimeoutMs: Math.round(Math.max(probeIntervalMs / 2, TIMEOUT_RTTS * rttMs)),
  }),
  native: ({ probeIntervalMs, probeTimeoutMs }) => `tuning:
  probeIntervalMs: ${probeIntervalMs}
  probeTimeoutMs: ${probeTimeoutMs}`,
};

export const KNOBS: Readonly<Record<AdvisedDesign, Knob>> = {
  hearsay: HEARSAY_KNOB,
  serf: {
    ...HEARSAY_KNOB,
    design: 'serf',
    file: 'consul.hcl',
    native: ({ probeIntervalMs, probeTimeoutMs }) => `gossip_lan {
  probe_interval = "${probeIntervalMs}ms"
  probe_timeout  = "${probeTimeoutMs}ms"
}`,
    beforeMs: (intervalMs, random) => 30_000 + 20 * intervalMs * random,
  },
  'redis-cluster': {
    design: 'redis-cluster',
    option: 'nodeTimeoutMs',
    first: 5000,
    // A majority of the masters must survive.
    nodesMin: 3,
    file: 'redis.conf',
    // After half of the timeout, Redis reconnects. TCP needs 200 ms to repeat a lost segment.
    range: (rttMs) => [Math.max(500, Math.ceil(2 * TIMEOUT_RTTS * rttMs)), Infinity],
    settings: (nodeTimeoutMs) => ({ nodeTimeoutMs }),
    native: ({ nodeTimeoutMs }) => `cluster-node-timeout ${nodeTimeoutMs}`,
    beforeMs: (timeoutMs, random) => timeoutMs * (2 + random),
  },
  cassandra: {
    design: 'cassandra',
    option: 'phiThreshold',
    first: 8,
    nodesMin: 2,
    file: 'cassandra.yaml',
    // Cassandra refuses to start with other values.
    range: () => [5, 16],
    settings: (phiThreshold) => ({ phiThreshold }),
    native: ({ phiThreshold }) => `phi_convict_threshold: ${phiThreshold}`,
  },
};

/** `350 ms`, or `8` for a threshold. */
export function knobText({ option }: Knob, settings: AdvisedSettings): string {
  return `${settings[option]}${option.endsWith('Ms') ? ' ms' : ''}`;
}
