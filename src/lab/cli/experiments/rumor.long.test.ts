import { expect, onTestFinished, test, vi } from 'vitest';
import { rumor } from '../../api/single-runs.ts';
import { hearsay } from '../../../../test/support/sim-command.ts';

test('rumor --json prints the documented fields over all runs', async () => {
  const flags = '--mode push --fanout 2 --stop feedback-counter --k 2 --nodes 50 --runs 5 --seed 3';
  const result: object = JSON.parse((await hearsay(...`sim rumor ${flags} --json`.split(' '))).out);
  expect(result).toEqual(
    rumor({
      mode: 'push',
      fanout: 2,
      stop: 'feedback-counter',
      k: 2,
      nodes: 50,
      runs: 5,
      seed: 3,
    }),
  );
  expect(Object.keys(result).join(' ')).toBe(
    'mode fanout stop k nodes loss latency runs roundsMean roundsSd roundsMax residueMean ' +
      'messagesPerNodeMean lastToldMean',
  );
});

test('rumor prints measured values, theory and a curve', async () => {
  const { out } = await hearsay(...'sim rumor --nodes 100 --runs 20 --seed 7'.split(' '));
  expect(out).toMatch(/mode push, nodes 100, fanout 1, loss 0, stop none\n\nmeasure +mean/);
  expect(out).toMatch(/\nrounds +1[0-9.]+ +[0-9.]+ +11.25 /);
  expect(out).toMatch(/\nnodes reached, %: +▁.*█\n\nseeds 7–26\n/);
  const mongering = await hearsay(
    ...'sim rumor --stop infect-and-die --fanout 2 --runs 5'.split(' '),
  );
  expect(mongering.out).toMatch(/\nresidue +0\.[0-9]+ .* 0.20319 /);
  expect(mongering.out).toContain('Theory for "residue": s = e^(−2(1−s)).');
  const lossy = await hearsay(...'sim rumor --fanout 3 --loss 0.1 --runs 5'.split(' '));
  expect(lossy.out).toContain('nodes 1000, fanout 3, loss 0.1');
  expect(lossy.out).toContain('Theory for "rounds": log3.7 n + ln n / 2.7, plus a constant');
});

test('rumor says if latency leads out of the theory', async () => {
  const rumorWith = async (flags: string) =>
    (await hearsay(...`sim rumor --nodes 50 --runs 3 ${flags}`.split(' '))).out;
  const slow = await rumorWith('--mode push-pull --latency 0.1..0.6');
  expect(slow).toContain(', latency 0.1..0.6\n');
  expect(slow).toContain('cannot predict the rounds if messages take longer than one round');
  expect(await rumorWith('--latency 0.6')).toContain('\nTheory for "rounds": log2 n + ln n');
});

test('rumor refuses a run that needs more memory than there is', async () => {
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(5e8);
  onTestFinished(() => void vi.restoreAllMocks());
  const flags = 'sim rumor --nodes 100000 --fanout 1000 --latency 0.1..0.5 --runs 1';
  const { code, error } = await hearsay(...flags.split(' '));
  const why = 'this run needs 800 MB of memory, but the limit is 500 MB: reduce its size';
  expect([code, error]).toEqual([2, `error: ${why}, or set HEARSAY_LAB_MEMORY_MB\n`]);
});

test('rumor ignores --k for a rule without a parameter', async () => {
  const plain = 'sim rumor --nodes 20 --runs 3 --json'.split(' ');
  const { out } = await hearsay(...plain);
  const error = expect.stringContaining('--k');
  expect(await hearsay(...plain, '--k', '3')).toEqual({ code: 0, out, error });
});

test('rumor --references compares each published value', async () => {
  const { out } = await hearsay(...'sim rumor --references --runs 2 --json'.split(' '));
  const rows = JSON.parse(out) as { agrees: boolean; measure: string; k: number | null }[];
  expect(rows).toHaveLength(20 + 4 * 2 + 10 * 3);
  expect(process.exitCode ?? 0).toBe(rows.every(({ agrees }) => agrees) ? 0 : 1);
});

test('a small cluster has no asymptotic prediction of the residue', async () => {
  const flags = 'sim rumor --stop infect-and-die --fanout 1,2 --runs 2 --measure residue --nodes';
  expect((await hearsay(...flags.split(' '), '10')).out).not.toContain('theory');
  expect((await hearsay(...flags.split(' '), '100')).out).toContain('theory');
});

test('rumor says that a node can pick itself, unless that is prevented', async () => {
  const two = 'sim rumor --nodes 2 --runs 50'.split(' ');
  expect((await hearsay(...two)).out).toContain('itself');
  expect((await hearsay(...two, '--others-only')).out).not.toContain('itself');
  const { out } = await hearsay(...two, '--others-only', '--json');
  expect(JSON.parse(out)).toMatchObject({ roundsMax: 1, othersOnly: true });
  expect((await hearsay('sim', 'rumor', '--nodes', '1', '--others-only')).code).toBe(2);
});

test.for(['push', 'pull', 'push-pull'] as const)('%s never contacts itself if told so', (mode) => {
  const two = { mode, fanout: 1, nodes: 2, othersOnly: true, runs: 100, seed: 1 };
  for (const latency of [undefined, [0, 0.1] as const]) {
    for (const stop of ['none', 'infect-and-die'] as const) {
      // With push-pull, the second node asks while the first one pushes.
      expect(rumor({ ...two, stop, latency })).toMatchObject({ residueMean: 0, lastToldMean: 1 });
    }
    const { messagesPerNodeMean } = rumor({ ...two, stop: 'none', latency });
    expect(messagesPerNodeMean).toBe(mode === 'push-pull' ? 1 : 0.5);
  }
});

test('each round of repair shrinks the residue s to s² e^(s−1)', () => {
  const dying = { mode: 'push', fanout: 1, stop: 'feedback-counter', k: 1, nodes: 10_000 } as const;
  const [none, one, many] = [0, 1, 5].map((repair) =>
    rumor({ ...dying, repair, runs: 20, seed: 1 }),
  );
  const s = none!.residueMean;
  expect(one!.residueMean / (s * s * Math.exp(s - 1))).toBeCloseTo(1, 1);
  expect(one!.messagesPerNodeMean).toBeCloseTo(none!.messagesPerNodeMean + 1, 9);
  expect(many!.residueMean).toBe(0);
});
