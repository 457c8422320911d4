/** Applications with the real Prometheus, prom-client and the SDK of OpenTelemetry. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { expectSoon } from '../adapters/web-servers.ts';
import { AppProcess } from '../support/app-process.ts';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { addHearsay, installProject } from '../support/installed-project.ts';
import { oneMachineEnv } from '../support/own-home.ts';
import { startPrometheus } from '../support/prometheus.ts';
import { skipWithout } from '../support/required-tool.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

const cwd = resolve('.cache/recipes/monitoring');
const home = temporaryFolder();

beforeAll(async () => {
  await installProject('test/recipes/monitoring', cwd);
  addHearsay(cwd);
  cpSync('examples/monitoring/tracing.mjs', join(cwd, 'tracing.mjs'));
}, BUILD_MS_MAX);

function start(args: readonly string[], env: object): AppProcess {
  const app = new AppProcess(args, { cwd, env: { ...oneMachineEnv(home), ...env } });
  onTestFinished(() => app.kill());
  return app;
}

test('three processes behind one port fill the alerts and the Grafana page', async (context) => {
  skipWithout(context, 'prometheus');
  const [, port] = await start(['workers.mjs'], { HEARSAY_CLUSTER: 'web' }).line(/^up (\d+)$/);
  const static_configs = [{ targets: [`127.0.0.1:${port}`] }];
  const api = await startPrometheus(home, {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: [resolve('examples/monitoring/alerts.yml')],
    scrape_configs: [{ job_name: 'hearsay', static_configs }],
  });
  const samples = async (query: string) => {
    const response = await fetch(`${api}/query?query=${encodeURIComponent(query)}`);
    const { data } = (await response.json()) as {
      data: { result: { metric: object; value: [number, string] }[] };
    };
    return data.result.map(({ metric, value }) => ({ ...metric, value: Number(value[1]) }));
  };
  await expectSoon(() => samples('sum(hearsay_lock_calls_total)')).toEqual([{ value: 3 }]);
  const name = 'a "b"\\\\u{a}} 名';
  await expectSoon(() => samples('sum by (cache) (hearsay_cache_loads_total)')).toEqual([
    { cache: name, value: 3 },
  ]);
  await expectSoon(() => samples('ALERTS{alertname=~"HearsayService.*"}')).toMatchObject([
    { alertname: 'HearsayServiceFailing', service: name },
  ]);

  const { panels } = JSON.parse(readFileSync('examples/monitoring/grafana.json', 'utf8')) as {
    panels: { title: string; targets?: { expr: string }[] }[];
  };
  const expected: Record<string, number> = { 'Live members': 3, 'Failing instances': 3 };
  for (const { title, targets = [] } of panels.filter((each) => !each.title.includes('zone'))) {
    for (const { expr } of targets) {
      const query = expr
        .replaceAll('$__rate_interval', '1m')
        .replaceAll('$job', 'hearsay')
        .replaceAll('$instance', '.*');
      await expectSoon(async () => [title, (await samples(query))[0]?.value]).toEqual([
        title,
        expected[title] ?? expect.any(Number),
      ]);
    }
  }

  const check = async (path: string) => {
    const input = await (await fetch(`http://127.0.0.1:${port}${path}`)).text();
    return { input, ...spawnSync('promtool', ['check', 'metrics'], { input, encoding: 'utf8' }) };
  };
  expect(await check('/metrics')).toMatchObject({ status: 0, stderr: '' });
  const both = await check('/both');
  expect(both.input).toMatch(/^hearsay_members\{.*^nodejs_version_info/ms);
  // promtool dislikes some names of prom-client.
  expect(both.stderr.replaceAll(/^nodejs_active_.*\n/gm, '')).toBe('');
});

interface Span {
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly status: { readonly code: number };
}

interface Export {
  readonly resourceSpans: {
    resource: { attributes: { value: { stringValue: string } }[] };
    scopeSpans: { spans: Span[] }[];
  }[];
}

test('one trace follows a job into the handlers of another process', async () => {
  const spans: Span[] = [];
  const collector = createServer((request, response) => {
    void json(request).then((body) => {
      for (const { resource, scopeSpans } of (body as Export).resourceSpans) {
        const service = resource.attributes[0]!.value.stringValue;
        for (const span of scopeSpans.flatMap((scope) => scope.spans))
          spans.push({ ...span, name: `${service}: ${span.name}` });
      }
      return response.end('{}');
    });
  });
  onTestFinished(() => void collector.close());
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  const traced = (service: string, ...args: string[]) =>
    start(['--import', './tracing.mjs', 'traced.mjs', ...args], {
      OTEL_SERVICE_NAME: service,
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
      OTEL_BSP_SCHEDULE_DELAY: '50',
    });
  const [, name] = await traced('stock').line(/^up (.*)/);
  expect((await traced('shop', name!).line(/^reply (.*)/))[1]).toBe('{"item":7}');
  const tree = (parent?: string): string[] =>
    spans
      .filter(({ parentSpanId }) => parentSpanId === parent)
      .sort((a, b) => (a.name < b.name ? -1 : 1))
      .flatMap(({ name, spanId, status }) => [
        name + (status.code === 2 ? ' fails' : ''),
        ...tree(spanId).map((line) => `  ${line}`),
      ]);
  await expectSoon(() => tree()).toEqual([
    'shop: runOnce',
    '  shop: send refund fails',
    '    stock: receive refund fails',
    '  shop: send reserve',
    '    stock: receive reserve',
    '      stock: lock',
    '        stock: load items',
    '          stock: own span',
    '        stock: publish reserved',
  ]);
  expect(new Set(spans.map(({ traceId }) => traceId)).size).toBe(1);
});
