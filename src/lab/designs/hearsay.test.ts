import { expect, test } from 'vitest';
import type { Peer } from '../../core/index.ts';
import { hearsayAdapter } from './hearsay.ts';
import { ProtocolTrial } from './trial.ts';

test('the fast queries of a list agree with reading it', () => {
  const options = { design: 'hearsay', nodes: 8, seed: 1, start: 'seeded', loss: 0.1 } as const;
  const trial = new ProtocolTrial(hearsayAdapter, options);
  trial.at(10_000, () => trial.apply({ type: 'power-off', node: 'node-3' }));
  trial.at(40_000, () => trial.apply({ type: 'restart', node: 'node-3' }));
  const instances = new Set<Peer>();
  const seen = new Set<string | undefined>();
  for (let ms = 500; ms < 50_000; ms += 500) {
    trial.runUntil(ms);
    for (const { protocol, self } of trial.simulation.hosts.filter(({ isUp }) => isUp)) {
      instances.add(self);
      const members = [...protocol.members()];
      expect(protocol.aliveCount).toBe(members.filter(({ status }) => status === 'alive').length);
      for (const instance of instances) {
        const status = members.find(({ peer }) => peer === instance)?.status;
        expect(protocol.statusOfPeer(instance)).toBe(status);
        seen.add(status);
      }
    }
  }
  expect(seen).toEqual(new Set(['alive', 'suspect', 'dead', undefined]));
});
