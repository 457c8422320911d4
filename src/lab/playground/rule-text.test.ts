import { expect, test } from 'vitest';
import { ruleText } from './rule-text.ts';
import { completeSettings } from './settings.ts';

test('says what a node does, when it stops and what the news is', () => {
  expect(ruleText(completeSettings({ preset: 'consul' }))).toBe(
    'Every 200 ms, each node that has the update sends it to 3 random peers. ' +
      'It stops after 6 rounds. A full sync every 180 s catches anything missed ' +
      '(not simulated). This is how membership changes and events spread.',
  );
  expect(ruleText(completeSettings({ preset: 'cassandra' }))).toBe(
    'Every 1000 ms, each node exchanges updates with one random peer. It never stops. ' +
      'This is how node state spreads.',
  );
  const crash = completeSettings({ preset: 'cassandra', question: 'members' });
  expect(ruleText(crash)).toMatch(/Cassandra's membership protocol/);
  expect(ruleText(crash, 'zh')).toMatch(/运行 Cassandra 的成员协议/);
});
