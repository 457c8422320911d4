// A caller, worker or observer of a `Team`. It logs lines of the form `verb id detail` to the
// team's history, and `Steps` in team.ts describes what its parent can ask for.
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const { build, folder, options } = JSON.parse(process.argv[2]);
const { log, warn } = console;

/** Covers the slowest handler on a busy machine. */
const LEAVE_TIMEOUT_MS = 30_000;
/** Long enough that every worker is busy when it's stopped. */
const TURN_MS = 800;
const REQUEST_INTERVAL_MS = 80;
/** Keeps a busy machine from falling ever further behind. */
const OPEN_REQUESTS_MAX = 24;
const LEDGERS = ['a', 'b', 'c', 'd'];

const logEvent = (level, text, { type, member }) => {
  if (level === 'warn' || level === 'error') warn(`[${type}]`, text);
  if (type === 'member-failed' || type === 'member-rejoined') log(type, member.name);
};
const logger = { debug() {}, info() {}, warn, error: warn, logEvent };
const joined = createRequire(join(build, 'package.json'))('hearsay').joinCluster({
  logger,
  leaveTimeoutMs: LEAVE_TIMEOUT_MS,
  ...options,
});
const controllers = new Map();
const releases = new Map();
const openRequests = new Set();
const audited = new Set();
let traffic;

const steps = {
  ready: () => ({ name: cluster.name, address: cluster.self.address }),
  knows: (names) => names.every((name) => cluster.members.get(name)?.status === 'alive'),
  hasWorkers: (names) => names.every((name) => ring.members.some((one) => one.name === name)),
  phase: () => cluster.phase,
  ping: (to) => cluster.send(to, 'ping').catch(() => false),
  release: (ids) => ids.forEach((id) => releases.get(id)?.()),
  logRejections,

  call(to, calls) {
    for (const { timeoutMs, payloadBytes = 0, isCancellable, ...call } of calls) {
      if (isCancellable) controllers.set(call.id, new AbortController());
      const options = {
        timeoutMs,
        ...(isCancellable && { signal: controllers.get(call.id).signal }),
      };
      const payload = { ...call, padding: 'x'.repeat(payloadBytes) };
      logOutcome(call.id, () => cluster.send(to, 'hold', payload, options));
    }
  },

  cancel(id) {
    log('cancels', id);
    controllers.get(id).abort();
  },

  work() {
    cluster.receive('turn', takeTurn);
    cluster.receive('tool', ({ payload: id }) => log('serves', id));
    cluster.setTags({ role: 'worker' });
  },

  startTraffic() {
    let count = 0;
    traffic = setInterval(() => {
      if (openRequests.size >= OPEN_REQUESTS_MAX) return;
      const id = String(count++);
      const request = logOutcome(id, () => ring.send(id, 'turn', id, { timeoutMs: 60_000 }));
      openRequests.add(request);
      request.then(() => openRequests.delete(request));
    }, REQUEST_INTERVAL_MS);
  },

  async stopTraffic() {
    clearInterval(traffic);
    await Promise.all(openRequests);
  },

  observe() {
    cluster.topic('turns').on(({ type, value }) => type === 'event' && log('sees-event', value));
  },

  audit() {
    const writes = [...cluster.map.entries()].map(([, id]) => `sees-write ${id}`);
    const locks = LEDGERS.flatMap(readLedger).map((id) => `sees-lock ${id}`);
    for (const line of [...writes, ...locks]) {
      if (!audited.has(line)) log(line);
      audited.add(line);
    }
  },
};

process.on('disconnect', () => process.exit());
process.on('message', async ({ id, step, args }) => {
  await joined;
  process.send({ id, result: await steps[step](...args) });
});
const cluster = await joined;
const ring = cluster.ring('agents', { where: { role: 'worker' } });
cluster.receive('ping', () => true);
cluster.receive('hold', hold);
process.once('SIGTERM', async () => {
  await cluster.leave();
  logRejections();
  process.exit();
});

/** Runs until it's released, even if its signal aborts. */
async function hold({ payload: { id, resultBytes = 1, nextMember }, signal }) {
  log('starts', id);
  const logAbort = () => log('aborts', id, signal.reason.code, signal.reason.message);
  if (signal.aborted) logAbort();
  else signal.addEventListener('abort', logAbort);
  await new Promise((resolve) => releases.set(id, resolve));
  if (nextMember) await cluster.send(nextMember, 'ping', id, { timeoutMs: 60_000 });
  log('finishes', id);
  return id.padEnd(resultBytes);
}

async function takeTurn({ payload: id }) {
  log('starts', id);
  await sleep(TURN_MS);
  await ring.send(`tool/${id}`, 'tool', id, { timeoutMs: 60_000 });
  await cluster.topic('turns').publish(id);
  await cluster.map.set(`turn/${id}`, id);
  const ledger = LEDGERS[id % LEDGERS.length];
  // Two holders at once would overwrite each other's entry.
  await cluster.lock(ledger, async () => {
    const ids = readLedger(ledger);
    await sleep(10);
    writeFileSync(join(folder, `ledger-${ledger}`), [...ids, id].join('\n'));
  });
  return id;
}

function readLedger(name) {
  const text = readFileSync(join(folder, `ledger-${name}`), { encoding: 'utf8', flag: 'a+' });
  return text.split('\n').filter(Boolean);
}

/** Each result repeats the ID of its call, and may be padded. */
async function logOutcome(id, send) {
  log('issues', id);
  try {
    const result = await send();
    if (result.trimEnd() === id) log('answered', id, result.length);
    else log('fails', id, 'WRONG_RESULT');
  } catch (error) {
    log('fails', id, error.code, error.message);
  }
}

function logRejections() {
  const counts = { ...cluster.counters().host.rejected, ...cluster.load.turnedAway };
  for (const [what, count] of Object.entries(counts)) if (count > 0) log('rejects', what, count);
}
