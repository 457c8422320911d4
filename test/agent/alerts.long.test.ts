/** The shipped alerts in a real Prometheus that scrapes real agents, with time sped up. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Agent } from '../../src/agent/agent.ts';
import { root } from '../support/ensure-built.ts';
import { startPrometheus } from '../support/prometheus.ts';
import { skipWithout } from '../support/required-tool.ts';
import { Agents } from './agents.ts';

const agents = new Agents();
/** Length of a minute in the rules. */
const MINUTE_MS = 2000;
const SOON = { timeout: 60_000, interval: 250 };

/** Resolves to a function that returns one label, or else the value, of each result of a query. */
async function scrape(targets: readonly string[]) {
  const rules = join(agents.folder, 'alerts.yml');
  const shipped = readFileSync(join(root, 'examples/monitoring/alerts.yml'), 'utf8');
  const scaled = shipped.replaceAll(
    /\b(\d+)([mh])\b/g,
    (_, count: string, unit) => `${Number(count) * (unit === 'h' ? 60 : 1) * MINUTE_MS}ms`,
  );
  writeFileSync(rules, scaled);
  const interval = `${MINUTE_MS / 4}ms`;
  const api = await startPrometheus(agents.folder, {
    global: { scrape_interval: interval, evaluation_interval: interval },
    rule_files: [rules],
    scrape_configs: [{ job_name: 'hearsay', static_configs: [{ targets }] }],
  });
  return async (query: string): Promise<string[]> => {
    const response = await fetch(`${api}/query?query=${encodeURIComponent(query)}`);
    if (response.status === 503) return ['starting'];
    const { data } = (await response.json()) as {
      data: { result: { metric: { alertname?: string }; value: [number, string] }[] };
    };
    return data.result.map(({ metric, value }) => metric.alertname ?? value[1]);
  };
}

async function start(name: string, seeds: readonly string[], http?: string) {
  const { agent } = await agents.start({ name, seeds, http, tuning: { gossipIntervalMs: 20 } });
  return agent;
}

async function stop(agent: Agent): Promise<void> {
  await agent.cluster.leave();
  await agent.ended();
}

test('a clean deploy fires no critical alert, and a partition does', async (context) => {
  skipWithout(context, 'prometheus');
  const nodes = [await start('n0', [], '0')];
  const addresses = (some = nodes): string[] => some.map(({ cluster }) => cluster.self.address);
  for (const name of ['n1', 'n2', 'n3']) nodes.push(await start(name, addresses(), '0'));
  const targets = nodes.map(({ url }) => new URL(url!).host);
  const query = await scrape(targets);
  const critical = 'ALERTS{severity="critical",alertstate="firing"}';
  await expect.poll(() => query('count(hearsay_members_checksum)'), SOON).toEqual(['4']);

  // A member is replaced between any two scrapes. Each scraped node restarts once on its port.
  let replaced = await start('web', addresses());
  for (let step = 0; step < 9 * nodes.length; step++) {
    const next = await start(`web-${step}`, addresses());
    await Promise.all([stop(replaced), sleep(MINUTE_MS / 6)]);
    replaced = next;
    if (step % 9 !== 8) continue;
    const [old] = nodes.splice(0, 1);
    await stop(old!);
    nodes.push(await start(old!.cluster.name, addresses(), targets[(step - 8) / 9]));
  }
  await stop(replaced);
  const lists = 'count(count_values("checksum", hearsay_members_checksum))';
  expect(await query(`max_over_time(${lists}[10m:500ms]) > bool 1`)).toEqual(['1']);
  expect(await query(`count_over_time(${critical}[10m])`)).toEqual([]);

  // Both halves have the same size, so that no member count stands out.
  const [left, right] = [nodes.slice(0, 2), nodes.slice(2)];
  for (const node of left) node.impairments.set({ cut: addresses(right), mode: 'reject' });
  for (const node of right) node.impairments.set({ cut: addresses(left), mode: 'reject' });
  await expect.poll(() => query(critical), SOON).toContain('HearsayMembersDiffer');

  for (const node of nodes) node.impairments.set(undefined);
  await expect.poll(() => query(critical), SOON).toEqual([]);
}, 180_000);
