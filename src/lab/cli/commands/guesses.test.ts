import { expect, test } from 'vitest';
import { understood } from './guesses.ts';

test.for([
  ['sim converge --nodes 10 20 50 --runs 3', 'sim converge --nodes 10,20,50 --runs 3'],
  ['sim detect --loss 0 10% --until 1s,2s 3s', 'sim detect --loss 0,10% --until 1s,2s,3s'],
  ['sim run --nodes 10 2.yaml', 'sim run --nodes 10 2.yaml'],
  ['sim merge --json 1 2', 'sim merge --json 1 2'],
  ['set --ttl 5 7', 'set --ttl 5 7'],
])('%s is read as %s', ([typed, meant]) => {
  expect(understood(typed!.split(' '), ['set']).join(' ')).toBe(meant);
});
