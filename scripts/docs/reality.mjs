// Models of other systems beside the real programs, from bench/systems/recordings.json, which
// `npm run bench -- --only systems` writes.
import { compiled, read } from './files.mjs';
import { table } from './table.mjs';

const names = { serf: 'Serf', 'redis-cluster': 'Redis Cluster', cassandra: 'Cassandra' };
const measures = {
  crash: 'crash known to all',
  failover: 'replica has the slots',
  join: 'join known to all',
  idle: 'idle: bytes/s per node',
};

export async function realityTable() {
  const { median, sorted } = await compiled('lab/basics/statistics.js');
  const recordings = JSON.parse(read('bench/systems/recordings.json'));
  const rows = Object.entries(names).flatMap(([system, name]) => {
    const { version, samples, simulated } = recordings[system];
    return Object.entries(measures)
      .filter(([measure]) => samples[measure] !== undefined)
      .map(([measure, what]) => {
        const [real, model] = [sorted(samples[measure]), sorted(simulated[measure])];
        const text = measure === 'idle' ? bytes : seconds;
        const cells = [real, model].map((values) => {
          const [middle, least, most] = [median(values), values[0], values.at(-1)].map(text);
          return `${middle}${measure === 'idle' ? '' : ' s'} (${least} … ${most})`;
        });
        const ratio = (median(model) / median(real)).toFixed(1);
        return [`${name} ${version}`, what, ...cells, ratio];
      });
  });
  const head = ['system', 'what', 'real program: median (range)', 'simulated', 'ratio'];
  return table(head, rows, { right: [false, false, true, true, true] });
}

function seconds(ms) {
  return (ms / 1000).toFixed(ms < 2000 ? 2 : 1);
}

function bytes(value) {
  return value.toLocaleString('en', { maximumSignificantDigits: 3 });
}
