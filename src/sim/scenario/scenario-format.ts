/** Format of scenario files. Checks them, and is the source of their JSON schema. */
import { parseAddress } from '../../core/bytes/address.ts';
import {
  described,
  duration,
  fields,
  flag,
  fraction,
  integer,
  list,
  number,
  oneOf,
  oneOrMore,
  record,
  shape,
  text,
  variant,
  type JsonSchema,
  type Shape,
  type Shapes,
} from './json-shape.ts';
import type { ScenarioCheck, ScenarioFault } from './scenario.ts';
import { topologyFormat } from './topology.ts';

/** Parts of the JSON schema that occur often. */
const definitions: Record<string, JsonSchema> = {};

function defined(name: string, { read, schema }: Shape): Shape {
  definitions[name] = schema;
  return { read, schema: { $ref: `#/definitions/${name}` } };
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

const pair = shape(
  'two names',
  { type: 'array', items: { type: 'string' }, minItems: 2, maxItems: 2 },
  (value) =>
    Array.isArray(value) && value.length === 2 && value.every((name) => typeof name === 'string'),
);

const latencyModel = variant({
  ...distributions,
  zones: {
    within: distribution,
    between: distribution,
    'pairs?': list(fields({ zones: pair, latency: distribution })),
  },
});

/** A model, or the time that all packets take. */
const latency = defined('latency', {
  read: (value, path) =>
    typeof value === 'object'
      ? latencyModel.read(value, path)
      : { type: 'constant', ms: time.read(value, path) },
  schema: { anyOf: [time.schema, latencyModel.schema] },
});

const address = shape(
  'an address such as 10.0.0.4:7946',
  { type: 'string' },
  (value) => typeof value === 'string' && parseAddress(value) === value,
);

const names = defined(
  'names',
  described('Node names: n3, n0..n9, all, or a list of them.', oneOrMore(text)),
);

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
  } satisfies Record<ScenarioFault['type'], Shapes>),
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
} satisfies Record<ScenarioCheck['type'], Shapes>);

/** Options of a design. Those with a unit accept a time such as `5s`. */
const config = defined('config', {
  read(value, path) {
    const options = Object.entries(record.read(value, path) as object);
    return Object.fromEntries(
      options.map(([name, option]: [string, unknown]) => {
        const isTime = name.endsWith('Ms') && typeof option === 'string';
        return [name, isTime ? time.read(option, [...path, name]) : option];
      }),
    );
  },
  schema: record.schema,
});

const nodeList = list(
  fields({
    name: described('A node name, or a range such as a1..a9.', text),
    'member?': described(
      'Member name, to let several nodes claim the same name. Default: the node name.',
      text,
    ),
    'atMs?': described('When the node starts. Default: 0.', time),
    'stepMs?': described('Delay between consecutive node starts. Default: 0.', time),
    'address?': described('Default: 10.0.0.1:7946 and so on.', address),
    'cluster?': described('Name of the cluster, if there are several.', text),
    'zone?': described('Latency zone. With the `zones` option, also sets the `zone` tag.', text),
    'config?': described('Protocol options for this node, on top of the shared ones.', config),
  }),
);

const nodeCount = integer(1, NODES_MAX);

const nodes: Shape = {
  read: (value, path) => (Array.isArray(value) ? nodeList : nodeCount).read(value, path),
  schema: { anyOf: [nodeCount.schema, nodeList.schema] },
};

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
  'timeline?': described('Faults and commands, and when they happen.', timeline),
  'untilMs?': described('When the run ends. Default: 60 s after the last entry.', time),
  'checks?': described('Guarantees to check during the run.', list(check)),
  'seed?': described('Random seed. The same seed gives the same run. Default: 1.', integer(0)),
  'wire?': described('Runs every message through its codec. Does not affect the results.', flag),
  'security?': described('Adds the replay protection used with encryption.', flag),
  'snapshotEveryMs?': described('Mean time between snapshots of each log.', duration(1)),
  'faults?': described('Former name of `timeline`.', timeline),
  'version?': described('Version of this format.', oneOf(1)),
  'build?': described('Program that wrote the file.', text),
});

/** JSON schema of scenario files, for editors. */
export const scenarioSchema: JsonSchema = {
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'hearsay scenario',
  ...scenarioFormat.schema,
  definitions,
};

/** Adds the time of an entry, and how it is repeated. */
function timed(types: Readonly<Record<string, Shapes>>): Record<string, Shapes> {
  const when = {
    atMs: defined('atMs', described('Time since the start of the run.', duration())),
    'stepMs?': defined('stepMs', described('Delay between consecutive nodes.', duration())),
    'everyMs?': defined('everyMs', described('Time between repetitions.', duration(1))),
    'times?': defined('times', described('Number of repetitions.', integer(1))),
  };
  return Object.fromEntries(
    Object.entries(types).map(([type, shapes]) => [type, { ...when, ...shapes }]),
  );
}
