import { K_MAX, STOP_RULES, stopRule, type StopRuleName } from './stop-rule.ts';
import { textBytes, UsageError, type Address } from '../../core/index.ts';
import { checkConfig, type GivenOptions } from '../../core/check-config.ts';

/** Longest key or value, so that a record fits into the 100 bytes of a rumor. */
export const TEXT_BYTES_MAX = 48;

export const RUMOR_MODES = ['push', 'pull', 'push-pull'] as const;

/**
 * `push`: nodes that spread the news send it. `pull`: all nodes ask for it. `push-pull`: those that
 * spread it send it, the others ask.
 */
export type RumorMode = (typeof RUMOR_MODES)[number];

export interface RumorConfig {
  readonly name: string;
  /** Not used, because all nodes know each other. */
  readonly seeds: readonly Address[];
  readonly mode: RumorMode;
  /** Number of peers each node contacts per round. */
  readonly fanout: number;
  /** Time from one round to the next, in milliseconds. */
  readonly intervalMs: number;
  /** When a node stops spreading the news. */
  readonly stop: StopRuleName;
  /** Parameter of the stop rule. Rules without one ignore it. */
  readonly k: number;
  /** Fraction of messages with room for the news, if they carry a sample of what is known. */
  readonly room: number;
  /**
   * Matches the formulas' assumptions: rounds run in lockstep, and peers are sampled with
   * replacement from all nodes, including the sender. By default, rounds start at random times and
   * peers are distinct other nodes.
   */
  readonly asInTheory: boolean;
  /** Makes the news an update of the record with this key. Default: the news has no content. */
  readonly key?: string;
  /** Value of the record when the node starts, as version 1. */
  readonly value?: string;
  /** Value that the node writes if it publishes, as version 2. */
  readonly newValue?: string;
}

/** Matches memberlist in a cluster of 100 to 999 nodes: 4 times the number of digits. */
export const RUMOR_DEFAULTS: Omit<RumorConfig, 'name'> = {
  seeds: [],
  mode: 'push',
  fanout: 3,
  intervalMs: 200,
  stop: 'transmit-limited',
  k: 12,
  room: 1,
  asInTheory: false,
  key: '',
  value: '',
  newValue: '',
};

/**
 * Fills in missing options with defaults.
 *
 * @throws UsageError BAD_OPTION
 */
export function rumorConfig(given: GivenOptions<RumorConfig>): RumorConfig {
  const config = checkConfig({ ...RUMOR_DEFAULTS, ...given }, RANGES);
  checkChoice('mode', config.mode, RUMOR_MODES);
  checkChoice('stop', config.stop, STOP_RULES);
  stopRule(config.stop, config.k);
  for (const option of ['key', 'value', 'newValue'] as const) {
    if (textBytes(config[option] ?? '') > TEXT_BYTES_MAX)
      throw new UsageError('BAD_OPTION', `${option}: must be at most ${TEXT_BYTES_MAX} bytes`);
  }
  return config;
}

function checkChoice(option: string, value: string, choices: readonly string[]): void {
  if (choices.includes(value)) return;
  throw new UsageError(
    'BAD_OPTION',
    `${option}: expected one of ${choices.join(', ')}, not ${value}`,
  );
}

const RANGES = {
  fanout: [1, 1000],
  intervalMs: [1, 3_600_000],
  k: [1, K_MAX],
  room: [0.001, 1],
} as const;
