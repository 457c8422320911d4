/** What watchers, the dashboard and commands cost one real process among thousands of members. */
import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Crowd } from '../../test/support/crowd/crowd.ts';
import { count, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { cpuMsOf } from '../support/process-costs.ts';
import { openDashboard } from './dashboard.ts';
import { CLI, longestStall, startAgent, startApp, stop, type Subject } from './subject.ts';

export async function* crowdCosts({ quick }: BenchOptions): AsyncGenerator<Measurement> {
  yield await loadReports(quick ? 5 : 20);
  yield* agentInOutage(quick ? 3 : 9);
  for (const [use, what] of [
    ['iterate', 'a listener that iterates cluster.members'],
    ['ring', 'a listener that calls ring.ownerOf'],
    ['watch', 'ten service watchers and a listener'],
  ] as const) {
    const crowd = await Crowd.start(MEMBERS);
    const app = await startApp(crowd, use);
    yield await outage(crowd, app, what);
    await stop(app);
    crowd.close();
  }
}

/** Both processes get the same reports at the same time. */
async function loadReports(seconds: number): Promise<Measurement> {
  const crowd = await Crowd.start(1000, { profile: () => ({ services: ['web'] }) });
  const apps = [await startApp(crowd, 'nothing'), await startApp(crowd, 'watch')];
  const report = async (duration: number): Promise<void> => {
    for (let tick = 0; tick < 20 * duration; tick++) {
      const due = crowd.members.filter((_, i) => i % 20 === tick % 20);
      await Promise.all([crowd.report(due, { load: tick + 1 }), sleep(50)]);
    }
  };
  await report(WARM_UP_SECONDS);
  const before = apps.map(({ child }) => cpuMsOf(child));
  await report(seconds);
  const [plain = 0, watched = 0] = apps.map(
    ({ child }, i) => (cpuMsOf(child) - before[i]!) / seconds,
  );
  await Promise.all(apps.map(stop));
  crowd.close();
  return {
    what: 'CPU added by ten service watchers and a listener',
    on: `1,000 members report their load every second, ${seconds} s`,
    measured: `${count(100 * (watched / plain - 1))} % (${count(plain)} → ${count(watched)} ms/s)`,
    target: '≤ 50 %',
    met: watched <= 1.5 * plain,
  };
}

async function* agentInOutage(runs: number): AsyncGenerator<Measurement> {
  const crowd = await Crowd.start(MEMBERS);
  const agent = await startAgent(crowd);
  const tab = new AbortController();
  const dashboard = openDashboard(agent.http, tab.signal);
  yield await outage(crowd, agent, 'an agent with the dashboard open');
  tab.abort();
  await dashboard;
  yield await commandTimes(agent, runs);
  await stop(agent);
  crowd.close();
}

async function outage(crowd: Crowd, subject: Subject, what: string): Promise<Measurement> {
  await sleep(SETTLE_MS);
  const { cpuMs, wallMs } = await longestStall(subject, async () => {
    await crowd.fail(crowd.where({ zone: 'eu-west-1c' }), { suspectMs: SUSPECT_MS });
    await sleep(SETTLE_MS);
  });
  return {
    what: `longest event-loop stall: ${what}`,
    on: `30 % of ${count(MEMBERS)} members time out`,
    measured: `${count(wallMs)} ms (${count(cpuMs)} ms of CPU)`,
    target: '≤ 300 ms',
    met: wallMs <= 300,
  };
}

async function commandTimes({ socket }: Subject, runs: number): Promise<Measurement> {
  const times: Record<string, number[]> = { members: [], status: [] };
  for (let run = 0; run < runs; run++) {
    for (const [command, list] of Object.entries(times)) {
      const startMs = performance.now();
      await promisify(execFile)(process.execPath, [CLI, command, '--socket', socket], {
        maxBuffer: Infinity,
      });
      list.push(performance.now() - startMs);
    }
  }
  const [members = 0, status = 0] = Object.values(times).map(
    (list) => list.sort((a, b) => a - b)[runs >> 1],
  );
  return {
    what: 'time of hearsay status, relative to hearsay members',
    on: `${count(MEMBERS)} members, 30 % dead, median of ${runs} runs`,
    measured: `${(status / members).toFixed(2)} × (${count(status)} and ${count(members)} ms)`,
    target: '≤ 1.5 ×',
    met: status <= 1.5 * members,
  };
}

const MEMBERS = 10_000;
/** The shortest suspicion at this size. */
const SUSPECT_MS = 16_000;
/** Covers the slowest poll of the dashboard. */
const SETTLE_MS = 5000;
/** Until V8 has optimised the hot functions. */
const WARM_UP_SECONDS = 10;
