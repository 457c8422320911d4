/** The files in examples/monitoring, checked with the tools and the metrics of a real agent. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, type TestContext } from 'vitest';
import { GROUP_METRICS } from '../../src/adapters/metrics/metrics-group.ts';
import { Agents } from './agents.ts';
import { root } from '../support/ensure-built.ts';
import { skipWithout } from '../support/required-tool.ts';

const agents = new Agents();
const examples = join(root, 'examples', 'monitoring');
const ALERTS = join(examples, 'alerts.yml');

function promtool(...args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync('promtool', args, { encoding: 'utf8' });
  return status === 0 ? 'valid' : `${stdout}${stderr}`;
}

interface RuleTest {
  /** Values by series, with one value a minute. */
  readonly series: Readonly<Record<string, string>>;
  /** Expected values after 30 minutes, by expression and label set. */
  readonly expected: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** Evaluates expressions and alerts with these series. */
function testRules(tests: readonly RuleTest[]): string {
  const file = join(agents.folder, 'rules.test.json');
  const content = {
    rule_files: [ALERTS],
    tests: tests.map(({ series, expected }) => ({
      interval: '1m',
      input_series: Object.entries(series).map(([series, values]) => ({ series, values })),
      promql_expr_test: Object.entries(expected).map(([expr, samples]) => ({
        expr,
        eval_time: '30m',
        exp_samples: Object.entries(samples).map(([labels, value]) => ({ labels, value })),
      })),
    })),
  };
  writeFileSync(file, JSON.stringify(content));
  return promtool('test', 'rules', file);
}

test('the configuration of Prometheus is valid', (context) => {
  skipWithout(context, 'promtool');
  const { folder } = agents;
  cpSync(examples, join(folder, 'examples'), { recursive: true });
  writeFileSync(join(folder, 'examples', 'hearsay.token'), '');
  expect(promtool('check', 'config', join(folder, 'examples', 'prometheus.yml'))).toBe('valid');
});

/** A series for each alert. */
const CAUSES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  HearsayAgentDown: { 'up{job="hearsay"}': '1x20 0x20' },
  HearsayMemberSilent: { 'hearsay_member_up{member="a"}': '1x20 0x20' },
  HearsayNotJoined: { hearsay_node_joined: '0x40' },
  HearsayMembersDiffer: {
    'hearsay_members_checksum{job="a",instance="1"}': '7x40',
    'hearsay_members_checksum{job="a",instance="2"}': '8x40',
  },
  HearsayProcessMissing: { hearsay_processes_missing: '1x40' },
  HearsayMemberFailed: { 'hearsay_deaths_total{by="this-node"}': '0x27 1x20' },
  HearsayFalseFailures: { hearsay_deaths_wrong_total: '0x10 1x40' },
  HearsayNodeUnhealthy: { hearsay_health_score: '4x40' },
  HearsayEventLoopSlow: {
    'hearsay_event_loop_delay_seconds_bucket{le="0.25"}': '0x40',
    'hearsay_event_loop_delay_seconds_bucket{le="0.5"}': '0+9x40',
    'hearsay_event_loop_delay_seconds_bucket{le="+Inf"}': '0+9x40',
  },
  HearsayInputRejected: { 'hearsay_input_rejected_total{reason="key"}': '0+60x40' },
  HearsayDataNearLimit: {
    'hearsay_buffer_bytes{buffer="state-and-map"}': '95x40',
    'hearsay_buffer_max_bytes{buffer="state-and-map"}': '100x40',
  },
  HearsayDataNotSaved: { hearsay_data_dir_writable: '0x40' },
  HearsayNodeInTrouble: { 'hearsay_node_trouble{cause="tls"}': '1x40' },
  HearsayMemberUnsound: { hearsay_members_unsound: '1x40' },
  HearsayZoneLost: { 'hearsay_zone_members{zone="west"}': '3x20 0x20' },
  HearsayLocksBlocked: {
    'hearsay_locks_state{state="blocked"}': '0x20 1x20',
    'hearsay_locks_state{state="idle"}': '1x20 0x20',
  },
  HearsayLockLost: { hearsay_lock_losses_total: '0x27 1x20' },
  HearsayLockOverrun: { hearsay_lock_overruns_total: '0x27 1x20' },
  HearsayLockHeldLong: { hearsay_locks_overdue: '1x40' },
  HearsaySingletonFailing: { hearsay_singleton_failures_total: '0+1x40' },
  HearsayJobFailed: { 'hearsay_jobs_total{result="failed"}': '0x27 1x20' },
  HearsayJobSkipped: { 'hearsay_jobs_total{result="skipped"}': '0x27 1x20' },
  HearsayServiceFailing: {
    'hearsay_service_instances{service="web",health="healthy"}': '6x20 3x20',
    'hearsay_service_instances{service="web",health="failing"}': '0x20 3x20',
  },
  HearsayServiceDown: { 'hearsay_service_instances{service="web",health="healthy"}': '2x20 stale' },
  HearsayCacheLoadsFail: {
    hearsay_cache_loads_total: '0+10x40',
    hearsay_cache_load_failures_total: '0+2x40',
  },
  HearsayCacheUnconfirmed: { hearsay_cache_unconfirmed_total: '0+1x40' },
  HearsayCacheCutOff: {
    'hearsay_cache_cut_off{cache="a"}': '1x40',
    'hearsay_cache_cut_off{cache="b"}': '1x40',
  },
  HearsayCertificateExpires: { hearsay_certificate_expiry_timestamp_seconds: '86400x40' },
};

test('each alert has a cause that fires only this alert', (context) => {
  skipWithout(context, 'promtool');
  const names = readFileSync(ALERTS, 'utf8').matchAll(/- alert: (\w+)/g);
  expect([...names].map(([, name]) => name)).toEqual(Object.keys(CAUSES));
  const firing = 'count by (alertname) (ALERTS{alertstate="firing"})';
  const tests = Object.entries(CAUSES).map(([name, series]) => ({
    series,
    expected: { [firing]: { [`{alertname="${name}"}`]: 1 } },
  }));
  expect(testRules(tests)).toBe('valid');
});

/** Four nodes, whose checksums change between any two scrapes. */
function deploying(listed: (node: number) => number, more: object = {}): RuleTest['series'] {
  const series = [0, 1, 2, 3].flatMap((node) => {
    const target = `job="a",instance="${node}"`;
    const missing = Array.from({ length: 40 }, (_, minute) => Number(minute % 4 === node));
    return [
      [`hearsay_node_info{${target},name="n${node}"}`, '1x40'],
      [`hearsay_members_checksum{${target}}`, `${node}+4x40`],
      [`hearsay_members{${target},status="alive"}`, `${listed(node)}x40`],
      [`hearsay_processes_missing{${target}}`, missing.join(' ')],
    ];
  });
  return { ...Object.fromEntries(series), ...more };
}

test('a deploy fires no alert, but a split during a deploy does', (context) => {
  skipWithout(context, 'promtool');
  const ever = 'count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[30m]))';
  const [quiet, split] = [{ [ever]: {} }, { [ever]: { '{alertname="HearsayMembersDiffer"}': 1 } }];
  const restarting = { 'hearsay_probes_total{job="a",instance="3"}': '900-9x40' };
  const scrapedTwice = {
    'hearsay_node_info{job="a",instance="again",name="n0"}': '1x40',
    'hearsay_members_checksum{job="a",instance="again"}': '0+4x40',
  };
  const tests = [
    { series: deploying(() => 4), expected: quiet },
    { series: deploying(() => 3, restarting), expected: quiet },
    { series: deploying(() => 4, scrapedTwice), expected: quiet },
    { series: deploying(() => 2), expected: split },
    { series: deploying((node) => (node === 0 ? 1 : 3)), expected: split },
  ];
  expect(testRules(tests)).toBe('valid');
});

test('the alerts name only metrics that exist', () => {
  const names = readFileSync(ALERTS, 'utf8')
    .replaceAll('_bucket', '')
    .match(/hearsay_\w+/g)!;
  expect(names.filter((name) => !GROUP_METRICS.some((metric) => metric.name === name))).toEqual([]);
});

async function agentMetrics(context: TestContext): Promise<string[]> {
  skipWithout(context, 'promtool');
  const zoned = { tags: { zone: 'east' }, tuning: { zones: true } };
  const { agent, client, address } = await agents.start({ name: 'a', http: '0', ...zoned });
  await agents.start({ name: 'b', seeds: [address] });
  await client.set('map', 'key', 1);
  agent.cluster.services.offer('web', { port: 1 });
  agent.cluster.cache('users');
  const text = await (await fetch(`${agent.url}/metrics`)).text();
  return text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
}

test('each query of the Grafana dashboard finds metrics of an agent', async (context) => {
  const lines = await agentMetrics(context);
  // These appear with the first such input.
  lines.push(
    'hearsay_input_rejected_total{reason="key"} 1',
    'hearsay_ignored_total{of="members"} 1',
  );
  const names = lines.map((line) => line.replace(/ \S+$/, ''));
  const target = 'job="hearsay",instance="a"';
  const series = names.map((name) =>
    name.endsWith('}') ? name.replace(/}$/, `,${target}}`) : `${name}{${target}}`,
  );
  const dashboard = JSON.parse(readFileSync(join(examples, 'grafana.json'), 'utf8')) as {
    readonly panels: readonly { readonly targets?: readonly { readonly expr: string }[] }[];
  };
  const queries = dashboard.panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
  expect(queries.length).toBeGreaterThan(20);
  const expected = queries.map((query) => {
    const filled = query
      .replaceAll('$__rate_interval', '5m')
      .replaceAll('$job', 'hearsay')
      .replaceAll('$instance', '.*');
    return [`count(${filled}) > bool 0`, { '{}': 1 }] as const;
  });
  const growing = Object.fromEntries(series.map((name) => [name, '1+1x40']));
  expect(testRules([{ series: growing, expected: Object.fromEntries(expected) }])).toBe('valid');
});
