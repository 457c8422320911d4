/** Synchronous functions for one setting, with defaults and checked options. */
import { definedOnly } from '../../core/defined-only.ts';
import { RUMOR_MODES } from '../../systems/rumor/config.ts';
import { STOP_RULES } from '../../systems/rumor/stop-rule.ts';
import * as convergence from '../studies/membership/converge.ts';
import * as detection from '../studies/membership/detect.ts';
import type { DesignName } from '../designs/trial.ts';
import { isExample } from '../own/examples.ts';
import type { LabProgram } from '../own/gossip-program.ts';
import * as rumors from '../studies/rumor/rumor.ts';
import { choice, LOSS, readOption, refuse, time, whole } from '../basics/parameter.ts';
import type { Parameter } from '../basics/parameter.ts';
import { CPU, DESIGN } from '../runner/common-settings.ts';
import { designOf, refuseUnknownOptions } from './options.ts';

type Optional<O> = Partial<Omit<O, 'design' | 'open'>> & {
  readonly design?: DesignName | LabProgram;
};
type ModelOptions = Parameters<typeof convergence.estimateConverge>[0];
type ModelResult = ReturnType<typeof convergence.estimateConverge>;

const CLUSTER = { design: 'heartbeat', nodes: 100, loss: 0, seed: 1 } as const;

/** Simulates every packet until all nodes know each other. Default: 100 nodes, fanout 3. */
export function converge(
  given: Optional<convergence.ConvergeOptions> = {},
): convergence.ConvergeResult {
  const options = checked(
    given,
    { ...CLUSTER, fanout: 3 },
    'mode peers failed latency cpu untilMs heartbeat tuning',
  );
  if (typeof given.design !== 'function') return convergence.converge(options);
  const own = designOf(given.design);
  const { fanout, heartbeat, mode, peers } = given;
  const passed = definedOnly({ fanout, mode, peers, intervalMs: heartbeat?.gossipIntervalMs });
  return own.converge({ ...options, design: own.name as DesignName }, passed);
}

/** A much faster estimate of `converge` for the heartbeat design, using a bitset model. */
export function estimateConverge(given: Partial<ModelOptions> = {}): ModelResult {
  const defaults = { ...CLUSTER, fanout: 3, mode: 'push-pull' } as const;
  return convergence.estimateConverge(checked(given, defaults, 'peers intervalMs untilMs'));
}

/** Crashes nodes, and measures when the others notice. Default: one of 100 nodes. */
export function detect(given: Optional<detection.DetectOptions> = {}): detection.DetectResult {
  const others = 'powerOff latency cpu tuning beforeMs afterMs untilMs';
  const options = checked(given, { ...CLUSTER, crash: 1 }, others);
  return typeof given.design === 'function'
    ? designOf(given.design).detect(options, {})
    : detection.detect(options);
}

/** Spreads a rumor many times, and returns the means. Default: 100 pushes to 1,000 nodes. */
export function rumor(given: Partial<rumors.RumorOptions> = {}): rumors.RumorResult {
  const defaults = { mode: 'push', fanout: 1, stop: 'none', nodes: 1000, runs: 100 } as const;
  return rumors.rumor(
    checked(given, { ...defaults, seed: 1 }, 'k loss failed latency othersOnly repair'),
  );
}

/** Wider than the limits of the commands, because a program can choose to wait. */
const RULES: Readonly<Record<string, Parameter>> = {
  design: DESIGN,
  mode: choice('', RUMOR_MODES),
  stop: choice('', STOP_RULES),
  nodes: whole('', [1, rumors.RUMOR_NODES_MAX]),
  fanout: whole('', [0, rumors.RUMOR_NODES_MAX]),
  peers: whole('', [0, rumors.RUMOR_NODES_MAX]),
  untilMs: time(''),
  cpu: CPU,
  loss: { ...LOSS, read: (text) => (text === '1' ? 1 : LOSS.read(text)) },
};

function checked<D extends object>(given: object, defaults: D, others: string): D {
  const known = [...Object.keys(defaults), ...others.split(' ')];
  refuseUnknownOptions(given, known);
  const options = { ...defaults, ...definedOnly(given) } as Record<string, unknown>;
  const design = known.includes('design') && options['design'];
  if (isExample(design) || (design && typeof design === 'object'))
    refuse('design: pass an agent function here, or use experiment() for a module or an example');
  for (const name of known) {
    const [rule, value] = [RULES[name], options[name] ?? undefined];
    const isCustom = name === 'design' && typeof value === 'function';
    if (rule && value !== undefined && !isCustom) options[name] = readOption(name, rule, value);
  }
  return options as D;
}
