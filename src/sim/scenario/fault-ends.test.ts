import { expect, test } from 'vitest';
import { parseScenario } from './parse-scenario.ts';

function faultsOf(...timeline: object[]): string[] {
  const { faults } = parseScenario({ nodes: 3, timeline });
  return faults
    .toSorted((a, b) => a.atMs - b.atMs)
    .map((fault) => `${fault.atMs} ${'loss' in fault ? fault.loss : fault.type}`);
}

test('a setting returns to the value of a fault that is still in force', () => {
  const loss = (atMs: number, forMs: number, share: number) => ({
    type: 'loss',
    atMs,
    forMs,
    loss: share,
  });
  expect(faultsOf(loss(1, 9, 0.1), loss(3, 2, 1))).toEqual(['1 0.1', '3 1', '5 0.1', '10 0']);
  expect(faultsOf(loss(1, 4, 0.1), loss(3, 7, 1))).toEqual(['1 0.1', '3 1', '5 1', '10 0']);
});

test('a node stays down until its last outage ends', () => {
  const [long, short] = [
    { atMs: 1, forMs: 9, type: 'crash' },
    { atMs: 3, forMs: 2, type: 'power-off' },
  ];
  const restarts = (node: string) =>
    faultsOf({ ...long, node: 'n1' }, { ...short, node }).filter((one) => one.endsWith('restart'));
  expect([restarts('n1'), restarts('n2')]).toEqual([['10 restart'], ['5 restart', '10 restart']]);
});
