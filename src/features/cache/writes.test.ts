import { expect, test, vi } from 'vitest';
import { nodeId } from '../../core/index.ts';
import { Contact } from './contacts.ts';
import type { CacheEnv } from './env.ts';
import { Writes } from './writes.ts';

test('a member that returns during an invalidation is listed as unconfirmed', () => {
  const writes = new Writes();
  const nobody = { contacts: [], missing: [] };
  writes.add({
    ...nobody,
    id: 1,
    cache: 'x',
    origin: 1,
    seq: 1,
    sentMs: 0,
    found: false,
    matched: false,
  });
  const returned = new Contact({ name: 'b', nodeId: nodeId(1, 2), tags: {} });
  const emit = vi.fn<CacheEnv['emit']>();
  writes.check({ now: 1, emit } as unknown as CacheEnv, { ...nobody, contacts: [returned] }, false);
  expect(emit.mock.calls).toMatchObject([[{ confirmed: [], unconfirmed: ['b'] }]]);
});
