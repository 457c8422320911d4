import { expect, test } from 'vitest';
import { type Peer } from '../../../core/index.ts';
import { RecordingEnv } from '../../../../test/support/recording-env.ts';
import type { HearsayEvent, HearsayMessage } from '../../../cluster/protocol/features.ts';
import { SymbolPreparation } from './symbol-preparation.ts';

const OUTCOME = { added: 1, theirStatus: 'whole' } as const;
const PEERS: readonly Peer[] = [5, 6];

function setOf(size: number) {
  let left = size;
  return {
    prepare(countMax: number): boolean {
      left = Math.max(0, left - countMax);
      return left === 0;
    },
  };
}

test('a small set is ready at once, a large one after several handlers', () => {
  const env = new RecordingEnv<HearsayMessage, HearsayEvent>(1);
  const preparation = new SymbolPreparation<typeof OUTCOME>();
  expect(preparation.run(env, 5, setOf(100), () => OUTCOME)).toBe(OUTCOME);
  expect(env.take()).toEqual([]);
  for (const peer of PEERS) {
    expect(preparation.run(env, peer, setOf(20_000), () => OUTCOME)).toBeUndefined();
  }
  expect(env.of('after')).toHaveLength(1);
  const outcomes = Array.from({ length: 4 }, () => preparation.handleTimer(env));
  expect(outcomes).toEqual([undefined, OUTCOME, undefined, OUTCOME]);
  expect(env.of('after')).toHaveLength(4);
  expect(env.of('forget').map(({ peer }) => peer)).toEqual(PEERS);
});
