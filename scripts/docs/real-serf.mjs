// The Serf model beside real agents, from the samples that scripts/real-serf.mjs has printed.
import { compiled, read } from './files.mjs';
import { table } from './table.mjs';

const RUNS = 10;
/** Samples at a higher load average measure the machine, not the protocol. */
const LOAD_MAX = 20;
const LOOPBACK = { latency: { type: 'uniform', minMs: 0.05, maxMs: 0.2 } };

/** Title, key of the real sample, situation, measure, and the faults that replace its own. */
const ROWS = [
  ['crash (`SIGKILL`) known to all, s', 'crashMs', 'crash', 'crashKnown100Ms'],
  ['frozen process known to all, s', 'frozenMs', 'power-off', 'crashKnown100Ms'],
  ['join known to all, s', 'joinMs', 'join', 'joinKnown100Ms'],
  [
    'leave (`SIGINT`) known to all, s',
    'leaveMs',
    'crash',
    'leaveKnown100Ms',
    { crash: { type: 'command', command: 'leave' } },
  ],
  [
    'false deaths, three agents paused',
    'falseDeaths',
    'overload',
    'falseDeathViews',
    { starve: { type: 'pause' }, feed: { type: 'resume' } },
  ],
  ['idle: bytes/s per node', 'bytesPerSecond', 'join', 'calmBytesPerNodePerSecond'],
];

export async function realSerfTable() {
  const { measureScenario } = await compiled('lab/scenario/measure-scenario.js');
  const { planComparison } = await compiled('lab/sweep/compare-systems.js');
  const { sorted } = await compiled('lab/basics/statistics.js');
  const { sampleText } = await compiled('lab/cli/text/sample-text.js');
  const lines = read('bench/systems/serf-comparison.jsonl').trim().split('\n');
  const samples = lines.map((line) => JSON.parse(line)).filter(({ load }) => load <= LOAD_MAX);
  const seeds = Array.from({ length: RUNS }, (_, i) => i + 1);
  const { runs } = planComparison({ designs: ['serf'], sizes: [30], seeds });
  const rows = ROWS.map(([title, key, situation, measure, replaced = {}]) => {
    const real = samples.filter((sample) => key in sample).map((sample) => sample[key]);
    const simulated = runs
      .filter(({ settings }) => settings.situation === situation)
      .map(({ scenario }) => {
        const faults = scenario.faults.map((fault) => ({ ...fault, ...replaced[fault.type] }));
        return measureScenario({ ...scenario, faults, network: LOOPBACK }).measures[measure];
      });
    const unit = { text: key.endsWith('Ms') ? seconds : whole, unfinished: () => 'never' };
    const cell = (values) => sampleText({ values: sorted(values.map((v) => v ?? Infinity)) }, unit);
    return [title, String(real.length), cell(real), cell(simulated)];
  });
  const head = ['what', 'samples', 'real agents', `model, ${RUNS} runs`];
  return table(head, rows, { right: [false, true, true, true] });
}

function seconds(ms) {
  return (ms / 1000).toFixed(ms < 2000 ? 2 : 1);
}

function whole(value) {
  return value.toFixed(0);
}
