import { cpSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { expectSoon } from '../adapters/web-servers.ts';
import { installProject } from '../support/installed-project.ts';
import { startPrometheus } from '../support/prometheus.ts';
import { skipWithout } from '../support/required-tool.ts';
import { freePorts } from '../systems/live/program-process.ts';
import { describePage, type Sample } from './samples.ts';

const GUIDE = 'docs/guide/monitoring.md';
const RECIPE = 'docs/recipes/prometheus.md';

const textOf = async (url: string) => (await fetch(url)).text();
const statusOf = async (url: string) => (await fetch(url)).status;

/** Starts a sample with an Express `app`, and adds a route that leaves the cluster. */
async function serve(sample: Sample, before = '', env = {}): Promise<string> {
  const [port] = await freePorts(1);
  const after = `app.get('/leave', (_, response) => cluster.leave().then(() => response.end()));
    setImmediate(() => console.log('up'));`;
  await sample.start({ before, after, env: { ...env, PORT: `${port}` } }).line(/^up$/);
  return `http://127.0.0.1:${port}`;
}

describePage(GUIDE, {
  clusterRoutes: async (sample) => {
    const [port] = await freePorts(1);
    const url = await serve(sample, '', { METRICS_PORT: `${port}` });
    expect(await statusOf(`${url}/v1/health/ready`)).toBe(200);
    for (const path of ['/v1/members', '/metrics']) expect(await statusOf(url + path)).toBe(404);
    const metrics = await textOf(`http://127.0.0.1:${port}/metrics`);
    const [toWatch] = /^## Watch the metrics[^#]*/m.exec(readFileSync(GUIDE, 'utf8'))!;
    for (const series of toWatch.match(/hearsay_[^`]+/g)!) {
      expect(metrics).toContain(`\n${series} `);
    }
    await fetch(`${url}/leave`);
    expect(await statusOf(`${url}/v1/health/ready`)).toBe(503);
    expect(await statusOf(`${url}/v1/health/live`)).toBe(200);
  },
  isReady: async (sample) => {
    const before = `const app = (await import('express')).default();
      app.listen(process.env.PORT);`;
    const url = await serve(sample, before);
    expect(await statusOf(`${url}/healthz`)).toBe(200);
    await fetch(`${url}/leave`);
    expect(await statusOf(`${url}/healthz`)).toBe(503);
  },
  tracingChannel: async (sample) => {
    const after = `await cluster.send(cluster.self, 'unknown', 1).catch(() => {});`;
    await sample.start({ after }).line(/NO_HANDLER/);
  },
  logger: async (sample) => {
    const app = sample.start();
    await app.line(/joined/);
    for (const [signal, word] of [
      ['SIGTERM', 'left'],
      ['SIGKILL', 'failed'],
    ] as const) {
      const other = sample.start({ code: "console.log('is', cluster.self.name);" });
      const [, name] = await other.line(/^is (.*)/);
      await app.line(new RegExp(`${name}.* joined`));
      await other.kill(signal);
      await app.line(new RegExp(`${name}.* ${word}`));
    }
  },
});

describePage(RECIPE, {
  createMetrics: async (sample, context) => {
    skipWithout(context, 'prometheus');
    const project = resolve('.cache/recipes/prom-client');
    await installProject('test/recipes/monitoring', project);
    symlinkSync(join(project, 'node_modules'), join(sample.folder, 'node_modules'));
    const [web, first, second] = (await freePorts(3)).map(String) as [string, string, string];
    sample.start({ env: { PORT: web, METRICS_PORT: first } });
    sample.start({ env: { PORT: '0', METRICS_PORT: second } });
    const page = readFileSync(RECIPE, 'utf8').replaceAll(/946[45]/g, (port) =>
      port === '9464' ? first : second,
    );
    const block = (language: string) => page.split(`\`\`\`${language}\n`)[1]!.split('\n```')[0]!;
    await expectSoon(() => textOf(`http://127.0.0.1:${web}`)).toBe('hello');
    for (const line of block('text').split('\n')) {
      await expectSoon(() => textOf(`http://127.0.0.1:${first}/metrics`)).toContain(`\n${line}\n`);
    }
    expect(await statusOf(`http://127.0.0.1:${web}/metrics`)).toBe(404);

    cpSync('examples/monitoring/alerts.yml', join(sample.folder, 'alerts.yml'));
    const config = { ...(parse(block('yaml')) as object), global: { scrape_interval: '1s' } };
    const api = await startPrometheus(sample.folder, config);
    await expectSoon(() => textOf(`${api}/query?query=sum(hearsay_node_ready)`)).toContain('"2"');
    expect(await textOf(`${api}/rules`)).toContain('HearsayLocksBlocked');
  },
});
