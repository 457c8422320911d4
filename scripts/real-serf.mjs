// `node scripts/real-serf.mjs changes|pauses [REPEATS]`: puts 30 real Serf agents on loopback
// through the situations of `hearsay sim compare`, and prints each sample as a line of JSON.
// Set SERF to use a binary other than `serf`.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { loadavg } from 'node:os';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const SERF = process.env.SERF ?? 'serf';
const NODES = 30;
/** Lets the gossip about the start die down. */
const WARM_UP_MS = 60_000;
/** Longer than two full syncs, which repair what gossip missed. */
const WAIT_MS_MAX = 90_000;
/** The simulator also counts traffic as with encryption. */
const KEY = randomBytes(16).toString('base64');

/** The first port of each mode, so that both can run at the same time. */
const MODES = { changes: { port: 23_000, run: changes }, pauses: { port: 24_000, run: pauses } };
const [name, repeats = '10'] = process.argv.slice(2);
const mode = MODES[name];
if (mode === undefined) throw new Error('Expected a mode: changes or pauses.');

/** Running agents, oldest first. The first is the seed. */
const agents = [];
let started = 0;
process.on('exit', () => agents.forEach(({ child }) => child.kill('SIGKILL')));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

while (agents.length < NODES) await join();
await sleep(WARM_UP_MS);
for (let i = 0; i < Number(repeats); i++) await mode.run();
process.exit(0);

/** Ends an agent in each of three ways, and replaces it with a new one. */
async function changes() {
  for (const [measure, signal, event] of [
    ['crashMs', 'SIGKILL', 'Failed'],
    ['frozenMs', 'SIGSTOP', 'Failed'],
    ['leaveMs', 'SIGINT', 'Leave'],
  ]) {
    const victim = agents[1];
    const others = agents.filter((agent) => agent !== victim);
    const fromMs = performance.now();
    victim.child.kill(signal);
    const knownMs = await loggedBy(others, event, victim);
    print({ [measure]: knownMs && Math.round(knownMs - fromMs) });
    victim.child.kill('SIGKILL');
    agents.splice(1, 1);
    await sleep(3000);
    print({ joinMs: await join() });
    await sleep(3000 + 1000 * Math.random());
  }
}

/** Measures idle traffic, then stops a tenth of the agents for 32 s out of 32.5 s, four times. */
async function pauses() {
  await sleep(WARM_UP_MS);
  print({ bytesPerSecond: await idleTraffic() });
  const paused = agents.slice(1, 1 + NODES / 10);
  const healthy = agents.filter((agent) => !paused.includes(agent));
  for (const agent of agents) agent.log.length = 0;
  for (let i = 0; i < 4; i++) {
    for (const { child } of paused) child.kill('SIGSTOP');
    await sleep(32_000);
    for (const { child } of paused) child.kill('SIGCONT');
    await sleep(500);
  }
  await sleep(5000);
  const deaths = (members) =>
    healthy
      .flatMap(({ log }) => log)
      .filter(({ line }) => members.some((one) => isAbout(line, 'Failed', one))).length;
  print({ falseDeaths: deaths(healthy), pausedDeaths: deaths(paused) });
}

/** Starts an agent. Returns the time from its first contact until all others list it. */
async function join() {
  const port = mode.port + 2 * started;
  // The model counts names of 16 characters.
  const name = `serf-agent-${String(started++).padStart(5, '0')}`;
  const flags = [`-node=${name}`, `-bind=127.0.0.1:${port}`, `-rpc-addr=127.0.0.1:${port + 1}`];
  const seed = agents.length > 0 ? [`-join=127.0.0.1:${mode.port}`] : [];
  const child = spawn(SERF, ['agent', ...flags, `-encrypt=${KEY}`, ...seed]);
  const agent = { name, child, log: [] };
  await once(child, 'spawn');
  for (const output of [child.stdout, child.stderr])
    createInterface(output).on('line', (line) => agent.log.push({ line, atMs: performance.now() }));
  agents.push(agent);
  const fromMs = await loggedBy(agents.slice(0, 1), 'Join', agent);
  if (fromMs === null) throw new Error(`${name} did not start. Is port ${port} free?`);
  const knownMs = await loggedBy(agents.slice(0, -1), 'Join', agent);
  return knownMs && Math.round(knownMs - fromMs);
}

/** The time at which the last of the agents logged the event, or null if one never did. */
async function loggedBy(viewers, event, member) {
  for (let waitedMs = 0; waitedMs < WAIT_MS_MAX; waitedMs += 200) {
    const times = viewers.map(
      ({ log }) => log.find(({ line }) => isAbout(line, event, member))?.atMs,
    );
    if (!times.includes(undefined)) return Math.max(...times);
    await sleep(200);
  }
  return null;
}

/** A leave is logged as `EventMemberLeave (forced)` if the member was marked as failed first. */
function isAbout(line, event, member) {
  return line.includes(`EventMember${event}`) && line.includes(`: ${member.name} `);
}

/** On SIGUSR1, an agent prints what it has sent in the last minute, in steps of 10 s. */
async function idleTraffic() {
  for (const { child, log } of agents) {
    log.length = 0;
    child.kill('SIGUSR1');
  }
  await sleep(3000);
  const rates = agents.map(({ log }) => {
    const text = log.map(({ line }) => line).join('\n');
    const sums = text.matchAll(/memberlist\.(?:udp|tcp)\.sent'.* Sum: ([\d.]+)/g);
    const bytes = Array.from(sums, ([, sum]) => Number(sum)).reduce((a, b) => a + b, 0);
    return bytes / new Set(text.match(/^\[[^\]]*\]/gm)).size / 10;
  });
  return Math.round(rates.reduce((a, b) => a + b) / NODES);
}

function print(sample) {
  process.stdout.write(`${JSON.stringify({ ...sample, load: Math.round(loadavg()[0]) })}\n`);
}
