import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { LiveHost } from '../advertised-address.ts';
import { SeedLookup } from './seed-lookup.ts';
import { SeedWatch } from './seed-watch.ts';
import { Seeds } from './seeds.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const OWN = '10.0.0.1:7946';

/** Watches the name `peers` for a node without a logger that has joined. */
function watch(ips: readonly string[], place = OWN) {
  const world = { ips, members: [place] };
  const codes: unknown[] = [];
  vi.spyOn(process, 'emitWarning').mockImplementation((_text, options) => {
    codes.push((options as { code?: string }).code);
  });
  const addresses = async (): Promise<readonly string[]> => world.ips;
  const seeds = new Seeds({ names: { addresses, services: async () => [] }, families: [4] });
  const protocol = {
    allMembers: () => world.members.map((address) => ({ nodeId: address, address })),
    progress: { hasJoined: true },
  };
  const host = {
    isStopped: false,
    protocol,
    tell(_event: object) {},
    on(listener: (event: object) => void) {
      this.tell = listener;
    },
  };
  const lookup = new SeedLookup(['peers'], seeds, Date.now);
  setInterval(() => void lookup.refresh(), 1000);
  void new SeedWatch({
    host: host as unknown as LiveHost,
    lookup,
    node: { place, portSinceMs: 0, ownsPort: place === OWN },
    ownerAddress: () => (place === OWN ? undefined : OWN),
    onListed() {},
    cluster: 'peers',
  });
  return Object.assign(world, { codes, host });
}

test.each([
  ['SEEDS_UNRESOLVED', 10_000, [], OWN],
  ['NOT_LISTED', 35_000, ['10.96.0.7'], OWN],
  ['PORT_IN_USE', 35_000, ['10.0.0.1'], '10.0.0.1:40000'],
  ['JOIN_TIMEOUT', 70_000, ['10.0.0.1', '10.0.0.2'], OWN],
])('%s is one warning of the process, after %i ms', async (code, afterMs, ips, place) => {
  const { codes } = watch(ips, place);
  await vi.advanceTimersByTimeAsync(afterMs);
  expect(codes).toEqual([]);
  await vi.advanceTimersByTimeAsync(afterMs / 4);
  expect(codes).toEqual([code]);
  await vi.advanceTimersByTimeAsync(600_000);
  expect(codes).toEqual([code]);
});

test('a listed process of another cluster is reported, unless it soon leaves', async () => {
  const [lasting, passing] = [1, 2].map(() => watch(['10.0.0.1', '10.0.0.2', '10.0.0.3']));
  await vi.advanceTimersByTimeAsync(1000);
  for (const world of [lasting!, passing!]) {
    world.members.push('10.0.0.2:7946');
    world.host.tell({ type: 'rejected', reason: 'wrong-cluster', source: '10.0.0.3:7946' });
  }
  await vi.advanceTimersByTimeAsync(20_000);
  passing!.ips = ['10.0.0.1', '10.0.0.2'];
  await vi.advanceTimersByTimeAsync(600_000);
  // Both report to the list of the last one.
  expect(passing!.codes).toEqual(['JOIN_TIMEOUT']);
});
