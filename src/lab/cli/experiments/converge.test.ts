import { expect, test } from 'vitest';
import { hearsay } from '../../../../test/support/sim-command.ts';

test('a race between protocols says when their rounds differ', async () => {
  const race = 'sim converge --design hearsay,heartbeat --nodes 10 --runs 1'.split(' ');
  expect((await hearsay(...race)).out).toMatch(/200 ms.*500 ms[^]*--interval/);
  expect((await hearsay(...race, '--interval', '200ms')).out).not.toContain('--interval');
});

async function modelText(flags: string) {
  const { out } = await hearsay(...`sim converge --engine model --runs 1 ${flags}`.split(' '));
  return { headline: out.split('\n\n')[0]!.replaceAll('\n', ' '), all: out.replaceAll('\n', ' ') };
}

test('the headline has no rounds if timeouts could keep the protocol from converging', async () => {
  const { all, headline } = await modelText('--nodes 300 --mode push --fanout 1 --loss 50%');
  expect(headline).toContain("can't tell");
  expect(headline).not.toMatch(/\d+ rounds/);
  expect(all).toContain('Raise --dead-after');
});

test('the model has no reservation if suspicions are all that could happen', async () => {
  const { all, headline } = await modelText('--nodes 300 --mode push --fanout 1');
  expect(Number(/(\d+) rounds/.exec(headline)![1])).toBeGreaterThan(10);
  expect(all).not.toMatch(/--dead-after|--suspect-after|at least|lower bound/);
});

test('lower bounds are called so, and make no trend', async () => {
  const { headline } = await modelText('--nodes 100,300 --mode push-pull --fanout 1');
  expect(headline.match(/at least/g)).toHaveLength(2);
  const { all } = await modelText('--nodes 100 --mode push,pull --fanout 1 --json');
  expect(JSON.parse(all)).toMatchObject([{ isLowerBound: false }, { isLowerBound: true }]);
});
