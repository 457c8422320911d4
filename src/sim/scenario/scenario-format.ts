/** Format of scenario files. Checks them, and is the source of their JSON schema. */
import { z } from 'zod';
import { parseAddress } from '../../core/bytes/address.ts';
import { QUOTA_MIN } from '../cpu/cpu-model.ts';
import { EXITS, parseRate } from './churn.ts';
import { isLasting } from './fault-ends.ts';
import {
  duration,
  expected,
  fields,
  flag,
  fraction,
  integer,
  list,
  number,
  oneOf,
  quota,
  record,
  text,
  variant,
  type Fields,
} from './field-schemas.ts';
import type { ScenarioCheck, ScenarioFault } from './scenario.ts';
import { TOPOLOGIES } from './topology.ts';

/** Gives a part that occurs often its own definition in the JSON schema. */
function defined(id: string, schema: z.ZodType): z.ZodType {
  return schema.meta({ id });
}

/** Adds a sentence that editors and the documentation show. */
function described(description: string, schema: z.ZodType): z.ZodType {
  return schema.describe(description);
}

const time = defined('time', described('Milliseconds, or a time such as 5s.', duration()));

/** A gigabyte of memory for the smallest protocols. Others have a lower limit. */
export const NODES_MAX = 100_000;

const distributions = {
  constant: { ms: time },
  uniform: { minMs: time, maxMs: time },
  lognormal: { medianMs: time, sigma: number(0) },
};

const distribution = defined('distribution', variant(distributions));

const pair = z.array(text, expected('two names')).length(2);

const latencyModel = variant({
  ...distributions,
  zones: {
    within: distribution,
    between: distribution,
    'pairs?': list(fields({ zones: pair, latency: distribution })),
  },
});

/** A model, or the time that all packets take. */
const latency = defined(
  'latency',
  z.union([time.transform((ms) => ({ type: 'constant', ms })), latencyModel]),
);

const address = z
  .string(expected('an address such as 10.0.0.4:7946'))
  .refine((value) => parseAddress(value) === value);

/** Like other shares, one of the nodes can be a fraction. */
const name = z.preprocess(
  (it) => (typeof it === 'number' && it % 1 !== 0 ? `${Number((100 * it).toPrecision(12))}%` : it),
  text,
);

const names = defined(
  'names',
  described('Nodes: n3, n0..n9, all, 10%, or a list of them.', z.union([name, list(name)])),
);

const rate = z.preprocess(
  (it) => (it === 0 ? '0/s' : it),
  z
    .string(expected('a rate such as 1%/s or 30/min'))
    .refine((value) => parseRate(value, 1) !== undefined),
);

const forMs = defined('forMs', described('How long it lasts.', duration(1)));

const cut = { 'mode?': defined('mode', oneOf('drop', 'reject')), 'name?': text };

const fault = variant(
  timed({
    crash: { node: names },
    'power-off': { node: names },
    restart: { node: names, 'saved?': oneOf('kept', 'wiped'), 'address?': address },
    pause: { node: names },
    resume: { node: names },
    starve: { node: names },
    feed: { node: names },
    throttle: { node: names, quota },
    partition: { groups: list(names), ...cut },
    'one-way-cut': { from: names, to: names, ...cut },
    'pair-cut': { pairs: list(pair), ...cut },
    'udp-cut': { 'from?': names, 'to?': names, 'name?': text },
    heal: { 'name?': text },
    'tcp-port': { node: names, is: oneOf('drops', 'rejects', 'accepts-and-closes', 'sound') },
    'listener-restart': { node: names, forMs: time },
    'forget-flows': { 'node?': names },
    descriptors: { node: names, are: oneOf('short', 'enough') },
    book: { node: names, is: oneOf('full', 'roomy') },
    loss: { loss: fraction, 'node?': names },
    duplication: { fraction, 'node?': names },
    reordering: { fraction, byMs: time, 'node?': names },
    bandwidth: { bitsPerSecond: number(0), 'queueBytesMax?': number(0), 'node?': names },
    mtu: { bytes: integer(0), 'node?': names },
    slow: { node: names, byMs: time },
    'wall-jump': { node: names, byMs: duration(-Number.MAX_SAFE_INTEGER) },
    drift: { node: names, rate: number(Number.MIN_VALUE) },
    move: { node: names, address },
    latency: { latency },
    command: { node: names, command: text, 'argument?': text },
    churn: {
      rate: described('Share or number of nodes to replace, such as 1%/s or 30/min.', rate),
      'exit?': described('How a replaced node ends. Default: crash.', oneOf(...EXITS)),
      'forMs?': forMs,
    },
  } satisfies Record<ScenarioFault['type'] | 'churn', Fields>),
  'command',
);

const check = variant({
  completeness: { boundMs: time },
  accuracy: { graceMs: time },
  'no-resurrection': {},
  convergence: { boundMs: time, 'counters?': flag },
  bounded: { timersMax: integer(0) },
  'one-life': { boundMs: time },
  invariants: {},
  departure: { boundMs: time },
  'no-ghosts': { 'boundMs?': time },
  'no-stuck-suspicion': { boundMs: time },
  'no-false-failure': {},
  'watched-crash': { boundMs: time },
  'broken-minority': { broken: list(text), 'markedAtMs?': time },
  data: { boundMs: time, rememberedMs: time, 'errorMs?': time, 'ghosts?': flag },
} satisfies Record<ScenarioCheck['type'], Fields>);

/** Options of a design. Those with a unit accept a time such as `5s`. */
const config = defined(
  'config',
  record.transform((options, context) => {
    for (const [name, option] of Object.entries(options)) {
      if (!name.endsWith('Ms') || typeof option !== 'string') continue;
      const { data, error } = time.safeParse(option);
      if (error)
        context.addIssue({ code: 'custom', message: error.issues[0]!.message, path: [name] });
      options[name] = data;
    }
    return options;
  }),
);

const nodeList = list(
  fields({
    name: described('A node name, or a range such as a1..a9.', text),
    'member?': described(
      'Member name, to let several nodes claim the same name. Default: the node name.',
      text,
    ),
    'atMs?': described('When the node starts. Default: 0.', time),
    'stepMs?': described('Delay between consecutive node starts. Default: 0.', time),
    'replaces?': described('In a recorded run: the node whose place this newcomer took.', text),
    'address?': described('Default: 10.0.0.1:7946 and so on.', address),
    'cluster?': described('Name of the cluster, if there are several.', text),
    'zone?': described('Latency zone. With the `zones` option, also sets the `zone` tag.', text),
    'config?': described('Protocol options for this node, on top of the shared ones.', config),
  }),
);

const nodes = z.union([integer(1, NODES_MAX), nodeList]);

const twoNodes = expected('two node numbers, such as [0, 1]');

export const topologyFormat = z.union([
  z.enum(TOPOLOGIES, expected(`${TOPOLOGIES.join(', ')}, or edges such as [[0, 1], [1, 2]]`)),
  list(z.array(z.int(twoNodes).min(0), twoNodes).length(2)),
]);

const timeline = defined('timeline', list(fault));

const network = fields({
  'latency?': described('One-way latency, such as 20ms, or a model. Default: 1 to 20 ms.', latency),
  'loss?': described('Fraction of packets lost, such as 0.05 or 5%.', fraction),
  'duplication?': described('Fraction of packets that arrive twice.', fraction),
  'reordering?': described(
    'Fraction of packets that are delayed by up to byMs.',
    fields({ fraction, byMs: time }),
  ),
  'bandwidth?': described(
    'Bandwidth limit per node, as bitsPerSecond.',
    fields({ bitsPerSecond: number(1), 'queueBytesMax?': number(0) }),
  ),
});

const cpuModel = fields({
  'quota?': described('Share of a core that each process may use. Default: 1.', quota),
  'cores?': described('Cores that all processes share. Default: one each.', number(QUOTA_MIN)),
  'processes?': described("Processes that the nodes share, besides the first node's.", integer(1)),
  'speed?': described('Speed of a core. Default: 1.', number(QUOTA_MIN)),
});

const cpu = z.union([quota.transform((share) => ({ quota: share })), cpuModel]);

export const scenarioFormat = fields({
  'title?': described('A short title, shown above the results.', text),
  'description?': described('What happens, and what the run shows.', text),
  nodes: described('Number of nodes (named n0, n1, …), or a list of named nodes.', nodes),
  'design?': described(
    'Protocol: hearsay (default), or another that `hearsay sim designs` lists.',
    text,
  ),
  'config?': described('Protocol options for all nodes.', config),
  'start?': described(
    'seeded (default): nodes join through their seeds. converged: they already know each other.',
    oneOf('seeded', 'converged'),
  ),
  'topology?': described(
    'For a custom protocol: full (default), line, ring, grid, tree, or a list of edges.',
    topologyFormat,
  ),
  'network?': described('Latency, loss and bandwidth of all links.', network),
  'cpu?': described(
    'CPU quota per node, such as 10%, or a model. Default: computing is free.',
    cpu,
  ),
  'timeline?': described('Faults and commands, and when they happen.', timeline),
  'untilMs?': described('When the run ends. Default: 60 s after the last entry.', time),
  'checks?': described('Guarantees to check during the run.', list(check)),
  'seed?': described('Random seed. The same seed gives the same run. Default: 1.', integer(0)),
  'wire?': described('Runs every message through its codec. Does not affect the results.', flag),
  'security?': described('Adds the replay protection used with encryption.', flag),
  'snapshotEveryMs?': described('Mean time between snapshots of each log.', duration(1)),
  'churnPeriods?': described(
    'In a recorded run: when churn replaced nodes.',
    list(fields({ fromMs: time, toMs: time })),
  ),
  'faults?': described('Former name of `timeline`.', timeline),
  'version?': described('Version of this format.', oneOf(1)),
  'build?': described('Program that wrote the file.', text),
});

/** Adds the time of an entry, how it is repeated, and the length of a lasting fault. */
function timed(types: Readonly<Record<string, Fields>>): Record<string, Fields> {
  const when = {
    atMs: defined('atMs', described('Time since the start of the run.', duration())),
    'stepMs?': defined('stepMs', described('Delay between consecutive nodes.', duration())),
    'everyMs?': defined('everyMs', described('Time between repetitions.', duration(1))),
    'times?': defined('times', described('Number of repetitions.', integer(1))),
  };
  return Object.fromEntries(
    Object.entries(types).map(([type, known]) => [
      type,
      { ...when, ...known, ...(isLasting(type) && { 'forMs?': forMs }) },
    ]),
  );
}
