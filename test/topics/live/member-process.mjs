// A member in its own process. `member-processes.ts` starts it and describes its steps.
import { subscribe } from 'node:diagnostics_channel';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** For each event. A publisher that waits for such a member exceeds the time limit of its test. */
const BLOCK_MS = 4;

process.on('disconnect', () => process.exit());
const accepted = new Set();
subscribe('net.server.socket', ({ socket }) => {
  accepted.add(socket.on('close', () => accepted.delete(socket)));
});

const { folder, ...options } = JSON.parse(process.argv[2]);
const { joinCluster } = createRequire(join(folder, 'package.json'))('hearsay');
const lines = [];
const log = (text) => lines.push(text.split('\n')[0]);
const logger = { debug() {}, info() {}, warn: log, error: log };
const cluster = await joinCluster({
  ...options,
  logger,
  bind: '127.0.0.1:0',
  joinTimeoutMs: 60_000,
});
const topic = cluster.topic('load');
const runs = [];
const failed = [];
let isPublishing = false;
let removeBadListener;
let badCalls = 0;

cluster.receive('echo', () => {});
cluster.on('member-failed', ({ member }) => failed.push(member.name));
topic.on((notice) => {
  if (notice.type === 'gap') return record('gap', notice.from, notice.to);
  const { seq, value } = notice;
  const isWhole = value.seq === seq && value.text.length === value.bytes;
  record(isWhole ? 'event' : 'damaged', seq, seq);
});

const steps = {
  address: () => cluster.self.address,
  view: () => ({ members: cluster.members.size, failed, runs }),
  troubles: () => ({ ...cluster.counters(), lines }),
  call: (name) => cluster.send(name, 'echo', null, { timeoutMs: 60_000 }),

  async publish({ count = Infinity, bytes, perSecond = Infinity, large = {} }) {
    const startMs = performance.now();
    let seq = 0;
    for (isPublishing = true; seq < count;) {
      const earlyMs = startMs + (1000 * seq) / perSecond - performance.now();
      if (earlyMs > 0) await sleep(earlyMs);
      if (!isPublishing) break;
      const size = large[++seq] ?? bytes;
      await publishWhenReady({ seq, bytes: size, text: 'x'.repeat(size) });
    }
    return seq;
  },

  stopPublishing() {
    isPublishing = false;
  },

  closeConnections(how) {
    const open = [...accepted].filter((socket) => !socket.destroyed && !socket.writableEnded);
    for (const socket of open) socket[how]();
    return open.length;
  },

  addBadListener(kind) {
    const never = new Int32Array(new SharedArrayBuffer(4));
    removeBadListener = topic.on(() => {
      badCalls++;
      if (kind === 'throws') throw new Error('on purpose');
      Atomics.wait(never, 0, 0, BLOCK_MS);
    });
  },

  removeBadListener() {
    removeBadListener();
    return badCalls;
  },

  heldBytes() {
    globalThis.gc();
    globalThis.gc(); // The first collection frees buffers only in the background.
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return heapUsed + arrayBuffers;
  },
};

process.on('message', async ({ id, step, args }) => {
  process.send({ id, result: await steps[step](...args) });
});

function record(type, from, to) {
  const last = runs.at(-1);
  if (last?.type === type && last.to + 1 === from) last.to = to;
  else runs.push({ type, from, to });
}

async function publishWhenReady(value) {
  for (;;) {
    try {
      return await topic.publish(value, { wait: true });
    } catch (error) {
      if (error.code !== 'QUEUE_FULL') throw error;
      await topic.drained();
    }
  }
}
