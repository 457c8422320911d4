/** Provokes real errors, so that a change of an English text cannot lose its translation. */
import { expect, test } from 'vitest';
import { hearsay, scratch } from '../../../../test/support/sim-command.ts';
import { usageText } from '../../../cli/report-error.ts';
import { wantsChinese } from '../../../cli/text/language.ts';
import { chineseError } from './chinese-errors.ts';

async function errorOf(line: string, content = 'nodes: 3'): Promise<string> {
  const file = scratch()('a.yaml', content);
  const english = await hearsay(
    'sim',
    ...line.split(' ').map((word) => word.replace('FILE', file)),
  ).then(
    ({ error }) => usageText(error, []),
    (error: Error) => error.message,
  );
  return chineseError(english).replaceAll(/hearsay( [a-z]+)+|`.*?`/g, '');
}

/** Has ideographs, and no two English words in a row. */
const CHINESE = /^(?!.*[a-z] [a-z]).*\p{Script=Han}/u;

test.each([
  'converg',
  'converge 100',
  'converge --node 5',
  'converge --nodes',
  'converge --nodes ten',
  'converge --nodes 5,',
  'converge --loss 5',
  'converge --mode shout',
  'converge --interval soon',
  'converge --interval 1',
  'converge --heartbeat-interval 1',
  'converge --dead-after 1s',
  'converge --classic --design hearsay',
  'converge --design hearsay --dead-after 2s',
  'converge --nodes 10,000',
  'converge --fanout 5..1',
  'converge --loss 0..5%',
  'converge --nodes 1..5000',
  'converge --nodes 1..1000 --fanout 1..60',
  'converge --design serf --engine model',
  'converge --json --csv -',
  'converge --out -',
  'converge --csv FILE.d/a.csv',
  'converge --chart a.jpg',
  'converge --report a.pdf',
  'detect --design raft',
  'detect --crash 100',
  'designs raft',
  'advise --nodes 3 --detect-within 5',
  'advise --design redis --nodes 2',
  'compare --vary nodes=1',
  'redis --timeout 1',
  'rumor --stop feedback-counter',
  'rumor --latency 2..1',
  'search --design heartbeat --faults cache',
  'search --nodes 2 --faults half-broken',
  'sync --facts 10 --differences 21',
  'run',
  'run FILE.missing',
  'run FILE --csv FILE',
  'show FILE --member x',
  'show FILE --event 1',
  'sweep FILE --vary nodes',
  'sweep FILE --vary nodes=x',
  'sweep FILE --shard 9/8',
  'sweep FILE --vary network.los=1',
  'sweep FILE --vary seed=1',
  'sweep FILE --nodes 3 --max-run-time 1ms',
  'sweep FILE --measure x',
  'sweep FILE',
  'sweep FILE --vary nodes=3 --resume',
  'merge FILE.missing',
])('sim %s fails in Chinese', async (line) => {
  expect(await errorOf(line)).toMatch(CHINESE);
});

test.each([
  'nodes: 4',
  'seed：4',
  '\tseed: 4',
  'seed: "4',
  'seed: x',
  'timeline: [',
  'timeline: 1',
  'timelime: []',
  'colour: red',
  'loss: 0.1',
  'tuning: {}',
  'design: sref',
  'start: x',
  'untilMs: soon',
  'untilMs: 99d',
  'network: { loss: 5 }',
  'config: { probeIntervalMs: 100, probeTimeoutMs: 200 }',
  'config: { colour: 1 }',
  'config: { probeIntervalMs: x }',
  'config: { probeIntervalMs: -1 }',
  'timeline: [{ atMs: 1, type: crash }]',
  'timeline: [{ atMs: 1, type: crsh, node: n1 }]',
  'timeline: [{ atMs: 1, type: crash, node: n9 }]',
  'timeline: [{ atMs: 1, type: crash, node: n1, times: 2 }]',
  'timeline: [{ atMs: 1, type: crash, node: 150% }]',
  'timeline: [{ atMs: 1, type: partition, groups: [60%, 60%] }]',
  'timeline: [{ atMs: 1, type: resume, node: 10% }]',
  'timeline: [{ atMs: 1, type: churn, rate: 1% }]',
  'timeline: [{ atMs: 1, type: churn, rate: 100%/s }]',
  'timeline: [{ atMs: 1, type: churn, rate: 2/s, forMs: 9d }]',
  'timeline: [{ atMs: 1, command: dance, node: n1 }]',
])('a scenario with %j fails in Chinese', async (line) => {
  expect(await errorOf('run FILE', `nodes: 3\n${line}\n`)).toMatch(CHINESE);
});

test('values and unknown errors stay as they are', () => {
  expect(chineseError('--csv: the folder $& {0} does not exist')).toBe(
    '--csv: 文件夹 $& {0} 不存在',
  );
  expect(chineseError('a: expected luck, not 1')).toBe('a: expected luck, not 1');
});

test('the flag decides the language, then the variable, then the locale', () => {
  expect(wantsChinese(['--nodes', 'x', '--lang', 'zh'], {})).toBe(true);
  expect(wantsChinese(['--lang=en'], { HEARSAY_LANG: 'zh' })).toBe(false);
  expect(wantsChinese([], { HEARSAY_LANG: 'en', LANG: 'zh_CN' })).toBe(false);
  expect(wantsChinese([], { LANG: 'zh_CN' })).toBe(true);
});
