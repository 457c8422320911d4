import { expect, test } from 'vitest';
import { SIM_TEXTS } from './texts.ts';
import { causesText, timelineText } from './timeline-text.ts';

test('equal rows are joined, and short suspicions stay visible', () => {
  const spans = ['n0', 'n1'].flatMap((viewer) => [
    { viewer, opinion: 'alive', fromMs: 0, toMs: 30_000 } as const,
    { viewer, opinion: 'suspect', fromMs: 30_000, toMs: 30_100 } as const,
    { viewer, opinion: 'alive', fromMs: 30_100, toMs: 60_000 } as const,
  ]);
  const down = { viewer: 'n3', opinion: 'down', fromMs: 0, toMs: 60_000 } as const;
  const timeline = { member: 'n2', untilMs: 60_000, spans: [...spans, down], alarms: [] };
  const text = timelineText(timeline, SIM_TEXTS.en);
  expect(text).toContain(`n0 and 1 more   |${'.'.repeat(30)}?${'.'.repeat(29)}|`);
  expect(text).toContain(`n3              |${'#'.repeat(60)}|`);
  expect(Math.max(...text.split('\n').map((line) => line.length))).toBeLessThanOrEqual(80);
});

test('suspicions stand between the faults, with the failed probe', () => {
  const helpers = [{ name: 'n5', met: undefined, tookMs: undefined }];
  const path = { tookMs: 1000, stream: 'refused', helpers, rttMs: 2, health: 0 } as const;
  const alarms = [
    { atMs: 11_000, viewer: 'n1', opinion: 'suspect', path } as const,
    { atMs: 15_000, viewer: 'n4', opinion: 'dead' } as const,
  ];
  const timeline = { member: 'n2', untilMs: 60_000, spans: [], alarms };
  const faults = [10_000, 14_000].map((atMs) => ({ atMs, text: 'fault' }));
  expect(causesText(timeline, faults, SIM_TEXTS.en)).toBe(
    `   10.0 s  fault
   11.0 s  n1 suspected n2: probe failed after 1000 ms: TCP was refused, n5 did
           not answer
   14.0 s  fault
   15.0 s  n4 declared n2 dead
`,
  );
  expect(causesText(timeline, [], SIM_TEXTS.zh)).toContain('1000 ms 后失败：TCP 连接被拒绝');
});
