import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { withCode } from '../../../test/support/with-code.ts';
import type { Click } from './clicks.ts';
import { linkOf, parseLink } from './link.ts';
import { PRESETS, type PresetName } from './presets.ts';
import { completeSettings, hasSetting, LIMITS } from './settings.ts';

test('a link is short, and its order does not matter', () => {
  const settings = completeSettings({ nodes: 1000, loss: 0.05 });
  const clicks: readonly Click[] = [
    { atMs: 2600, type: 'crash', nodes: [3, 4, 5, 9] },
    { atMs: 4000, type: 'heal' },
  ];
  const link = linkOf({ settings, clicks, build: '0.1.0' });
  expect(link).toBe(
    '#v1&preset=hearsay&nodes=1000&loss=0.05&seed=1&do=crash:3-5.9@2600,heal@4000&build=0.1.0',
  );
  const turned = `https://example.org/playground/#v1&${link.split('&').slice(1).toReversed().join('&')}`;
  expect(parseLink(turned)).toEqual({ settings, clicks, build: '0.1.0' });
});

const nodes = fc.uniqueArray(fc.nat(9), { minLength: 1 });
const atMs = fc.nat(100_000);
const click = fc.oneof(
  fc.record({
    type: fc.constantFrom('crash', 'power-off', 'pause', 'resume', 'partition'),
    nodes,
    atMs,
  }),
  fc.record({ type: fc.constant('heal'), atMs }),
);

test('every run survives its link', async () => {
  const given = fc.record(
    {
      question: fc.constantFrom('news', 'members'),
      preset: fc.constantFrom(...(Object.keys(PRESETS) as PresetName[])),
      nodes: fc.integer({ min: 10, max: 100 }),
      fanout: fc.integer({ min: 1, max: 20 }),
      intervalMs: fc.integer({ min: 10, max: 10_000 }),
      loss: fc.double({ min: 0, max: LIMITS.loss[1], noNaN: true }).map(Math.abs),
      latencyMs: fc.nat(5000),
      seed: fc.nat(),
    },
    { requiredKeys: ['nodes'] },
  );
  await fc.assert(
    fc.property(given, fc.array(click), fc.string(), (given, clicks, build) => {
      const settings = completeSettings(given);
      const usual = completeSettings({ ...settings, fanout: undefined, intervalMs: undefined });
      const fanout = hasSetting(settings, 'fanout') ? settings.fanout : usual.fanout;
      const intervalMs = hasSetting(settings, 'intervalMs')
        ? settings.intervalMs
        : usual.intervalMs;
      const run = { settings: { ...settings, fanout, intervalMs }, clicks, build };
      expect(parseLink(linkOf(run))).toEqual(run);
    }),
    { seed: 1 },
  );
});

test.each([
  ['', /"".*"v1"/],
  ['#v2&nodes=5', /"v2".*"v1"/],
  ['#v1&nods=5', /"nods".* nodes\?/],
  ['#v1&nodes=many', /^nodes: .*2 to 50000/],
  ['#v1&nodes=1e9', /^nodes: .*2 to 50000/],
  ['#v1&nodes=5.5', /^nodes: .*2 to 50000/],
  ['#v1&nodes', /^nodes: /],
  ['#v1&loss=1', /^loss: .*0 to 0\.95/],
  ['#v1&preset=toString', /^preset: .*hearsay, consul/],
  ['#v1&preset=redis-cluster&nodes=5000', /^nodes: .*1000 .*redis-cluster/],
  ['#v1&question=members&do=publish:1@5', /^do: publish .*question=news/],
  ['#v1&do=explode:1@5', /^do: "explode:1@5" .*crash:3@2600/],
  ['#v1&nodes=5&do=crash:0-999999999@5', /^do: "crash:0-999999999@5" .*0 to 4/],
  ['#v1&do=crash:3-@5', /^do: "crash:3-@5" .*0 to 999/],
  ['#v1&mode=shout', /^mode: .*push, pull, push-pull/],
  ['#v1&question=members&mode=pull', /^mode: hearsay .*question=news/],
  ['#v1&question=members&rival=rumor', /^rival: .*textbook$/],
  ['#v1&build=%E0%A4%A', /"%E0%A4%A"/],
])('%s is refused', (link, message) => {
  expect(() => parseLink(link)).toThrow(withCode('BAD_OPTION', message));
});
