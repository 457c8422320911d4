import { expect, test } from 'vitest';
import { Rendezvous } from './rendezvous.ts';

const MEMBERS = Array.from({ length: 50 }, (_, i) => ({ name: `m${i}`, weight: 1 + (i % 3) }));

test.for([false, true])('the first few are those of the whole ranking (weights: %s)', (weighs) => {
  const hashing = new Rendezvous('ring', MEMBERS, ({ weight }) => (weighs ? weight : 1));
  for (let count = 0; count <= MEMBERS.length + 1; count++) {
    const all = hashing.ranked(`key${count}`);
    expect([all.length, all[0]]).toEqual([MEMBERS.length, hashing.first(`key${count}`)]);
    expect(hashing.ranked(`key${count}`, count)).toEqual(all.slice(0, count));
  }
});
