import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { joinCluster } from '../../../src/entries/hearsay.ts';
import { silentAddress } from '../../support/silent-address.ts';
import { withCode } from '../../support/with-code.ts';

test('a join can be cancelled in any of its first turns of the event loop', async () => {
  const seeds = [await silentAddress()];
  for (let turns = 0; turns < 12; turns++) {
    const controller = new AbortController();
    const joined = joinCluster({
      name: 'a',
      bind: '127.0.0.1:0',
      seeds,
      signal: controller.signal,
    });
    for (let i = 0; i < turns; i++) await turn();
    controller.abort();
    await expect(joined).rejects.toThrow(withCode('ABORTED'));
  }
});
