/** Programs that use one feature in a storm, and count what went wrong. */
import { HearsayError } from '../../src/core/index.ts';
import type { Io } from '../../src/entries/testing.ts';
import { FROM_MS, NAMES, UNTIL_MS, type Storm } from './storm.ts';

/**
 * A job is due each second, and every process applies by its own clock. After a start, it also
 * applies for the jobs of the last ten seconds. `twiceByRing` shows what the member list alone
 * does.
 */
export async function measureRunOnce(storm: Storm) {
  const voters = NAMES.slice(0, 3);
  const runs = Array.from({ length: (UNTIL_MS - FROM_MS) / 1000 }, () => 0);
  const owners = runs.map(() => new Set<string>());
  let firstDueMs: number | undefined;
  await storm.run(async (cluster, { sleep }) => {
    firstDueMs ??= Math.round(cluster.wallMs - storm.world.elapsedMs) + FROM_MS;
    const ring = cluster.ring('jobs');
    const apply = (job: number): void => {
      if (runs[job] === undefined) return;
      void cluster.runOnce(
        `job/${job}`,
        { due: firstDueMs! + job * 1000, voters },
        () => runs[job]!++,
      );
    };
    const current = (): number => Math.floor((cluster.wallMs - firstDueMs!) / 1000);
    for (let back = 0; back < 10; back++) apply(current() - back);
    for (;;) {
      await sleep(Math.ceil(firstDueMs + (current() + 1) * 1000 - cluster.wallMs));
      apply(current());
      if (ring.isMine(`job/${current()}`)) owners[current()]?.add(cluster.name);
    }
  });
  return {
    jobs: runs.length,
    faults: storm.world.faults.length / 2,
    twice: runs.filter((count) => count > 1).length,
    skipped: runs.filter((count) => count === 0).length,
    twiceByRing: owners.filter(({ size }) => size > 1).length,
  };
}

/** Samples how many running processes take each of 20 keys for their own. */
export async function measureRing(storm: Storm) {
  const counts = { samples: 0, none: 0, several: 0, wrongAtEnd: 0 };
  const rings = new Map<string, { isMine(key: string): boolean }>();
  const owners = (): number[] => {
    const running = storm.running.map(({ name }) => rings.get(name)!);
    return Array.from(
      { length: 20 },
      (_, i) => running.filter((ring) => ring.isMine(`k${i}`)).length,
    );
  };
  storm.sample(() => {
    for (const count of owners()) {
      counts.samples++;
      if (count !== 1) counts[count === 0 ? 'none' : 'several']++;
    }
  });
  await storm.run((cluster) => rings.set(cluster.name, cluster.ring('keys')));
  counts.wrongAtEnd = owners().filter((count) => count !== 1).length;
  return counts;
}

/** Each process keeps a set of instances from `change` alone. */
export async function measureChanges(storm: Storm) {
  const counts = { events: 0, changes: 0, wrongAtEnd: 0 };
  const sets = new Map<string, Set<string>>();
  await storm.run((cluster) => {
    const count = (what: 'events' | 'changes') =>
      storm.world.elapsedMs >= FROM_MS && counts[what]++;
    const ids = new Set(
      cluster.members.where({}, { quality: 'sound' }).map(({ nodeId }) => nodeId),
    );
    sets.set(cluster.name, ids);
    for (const type of ['member-joined', 'member-rejoined', 'member-failed'] as const) {
      cluster.on(type, () => count('events'));
    }
    cluster.members.on('change', ({ added, removed }) => {
      count('changes');
      for (const { nodeId } of removed) ids.delete(nodeId);
      for (const { nodeId } of added) ids.add(nodeId);
    });
  });
  // A member may have become sound in the last moment, and `change` waits for half a second.
  await storm.world.run(2000);
  counts.wrongAtEnd = countOthers(
    sets.values(),
    storm.running.filter(({ self }) => self.quality === 'sound').map(({ self }) => self.nodeId),
  );
  return counts;
}

/** Each process has one entry, and follows those of all others with `watch`. */
export async function measureEverywhere(storm: Storm) {
  const counts = { samples: 0, missing: 0, stale: 0, wrongAtEnd: 0 };
  const views = new Map<string, Map<string, string>>();
  storm.sample(() => {
    const { running, world } = storm;
    for (const view of running.map(({ name }) => views.get(name)!)) {
      counts.samples += NAMES.length;
      counts.missing += running.filter(({ name }) => !view.has(name)).length;
      counts.stale += world.processes.filter(
        ({ name, state }) => state === 'down' && view.has(name),
      ).length;
    }
  });
  await storm.run(async (cluster) => {
    const view = new Map<string, string>();
    views.set(cluster.name, view);
    cluster.state.set('id', cluster.self.nodeId);
    for await (const change of cluster.everywhere.watch<string>('id', { present: true })) {
      if (change.type === 'overflow') throw new Error('changes were dropped');
      if (change.value === undefined) view.delete(change.member.name);
      else view.set(change.member.name, change.value);
    }
  });
  const sets = [...views.values()].map((view) => new Set(view.values()));
  counts.wrongAtEnd = countOthers(
    sets,
    storm.running.map(({ self }) => self.nodeId),
  );
  return counts;
}

/** Each process sends five messages a second to members that it lists. One in 50 has 100 kB. */
export async function measureSend(storm: Storm) {
  const counts = { sent: 0, wrong: 0 };
  const handled = new Set<number>();
  const rejected: number[] = [];
  await storm.run(async (cluster, io) => {
    const last = new Map<string, number>();
    cluster.receive<[number, string]>('echo', ({ payload: [id], from }) => {
      if (handled.has(id) || id < (last.get(from) ?? 0)) counts.wrong++;
      handled.add(id);
      last.set(from, id);
      return id;
    });
    await storm.repeat(io, 200, () => {
      const others = [...cluster.members].filter(({ name }) => name !== cluster.name);
      if (others.length === 0) return;
      const id = ++counts.sent;
      const to = others[Math.floor(io.random() * others.length)];
      cluster.send(to, 'echo', [id, 'x'.repeat(io.random() < 0.02 ? 100_000 : 0)]).then(
        (result) => result !== id && counts.wrong++,
        (error) => (error instanceof HearsayError ? rejected.push(id) : counts.wrong++),
      );
    });
  });
  const rejectedButHandled = rejected.filter((id) => handled.has(id)).length;
  return { ...counts, rejected: rejected.length, rejectedButHandled };
}

/**
 * Each process makes three calls a second that take up to 8 s, have no timeout to speak of, and
 * return up to 200 kB. It cancels one in ten. A call that is open at the end has lost its result.
 */
export async function measureCalls(storm: Storm) {
  const counts = { calls: 0, wrong: 0, rejected: 0, dropped: 0, silent: 0 };
  const started = new Set<number>();
  const refused: number[] = [];
  const open = new Map<number, Io>();
  await storm.run(async (cluster, io) => {
    cluster.receive<number>('work', async ({ payload: id, signal }) => {
      if (started.has(id)) counts.wrong++;
      started.add(id);
      await io.sleep(io.random() * 8000);
      signal.throwIfAborted();
      return [id, 'x'.repeat(io.random() < 0.1 ? 200_000 : 0)];
    });
    const ring = cluster.ring('keys');
    await storm.repeat(io, 333, () => {
      const id = ++counts.calls;
      const stop = new AbortController();
      if (io.random() < 0.1) io.sleep(io.random() * 4000).then(() => stop.abort(), Boolean);
      open.set(id, io);
      ring
        .send<[number]>(`${id}`, 'work', id, { timeoutMs: 600_000, signal: stop.signal })
        .then(
          ([result]) => result !== id && counts.wrong++,
          ({ code }) => {
            if (code !== 'ABORTED') counts.rejected++;
            if (code === 'RESULT_DROPPED') counts.dropped++;
            if (NEVER_RAN.includes(code)) refused.push(id);
          },
        )
        .finally(() => open.delete(id));
    });
  });
  counts.wrong += refused.filter((id) => started.has(id)).length;
  counts.silent = [...open.values()].filter(({ signal }) => !signal.aborted).length;
  return counts;
}

/** Each process serves two calls at a time, and calls the service at 80 % of that capacity. */
export async function measureServices(storm: Storm) {
  const counts = { calls: 0, wrong: 0, rejected: 0, stuck: 0 };
  const started = new Set<number>();
  const refused: number[] = [];
  const open = new Map<number, Io>();
  await storm.run(async ({ services }, io) => {
    let running = 0;
    const work = async ({ payload: id }: { payload: number }): Promise<number> => {
      if (started.has(id) || running >= 2) counts.wrong++;
      started.add(id);
      running++;
      await io.sleep(io.random() * 1600);
      running--;
      return id;
    };
    services.serve('work', work, { concurrency: 2 });
    await storm.repeat(io, 500, () => {
      const id = ++counts.calls;
      open.set(id, io);
      services
        .send('work', id, { timeoutMs: 600_000 })
        .then(
          (result) => result !== id && counts.wrong++,
          ({ code }) => {
            counts.rejected++;
            if (NEVER_RAN.includes(code)) refused.push(id);
          },
        )
        .finally(() => open.delete(id));
    });
  });
  counts.wrong += refused.filter((id) => started.has(id)).length;
  counts.stuck = [...open.values()].filter(({ signal }) => !signal.aborted).length;
  return counts;
}

const NEVER_RAN = ['NO_SUCH_MEMBER', 'NO_HANDLER', 'QUEUE_FULL', 'MEMBER_LEAVING'];

/** Each process writes two keys of the map a second: one without waiting, one with two replicas. */
export async function measureWrites(storm: Storm) {
  const counts = { writes: 0, rejected: 0 };
  const [plain, waited]: [string[], string[]] = [[], []];
  await storm.run(async ({ map }, io) =>
    storm.repeat(io, 1000, () => {
      const key = String(counts.writes++);
      map.set(`p${key}`, 1).then(
        () => plain.push(`p${key}`),
        () => {},
      );
      map.set(key, 1, { replicas: 2 }).then(
        () => waited.push(key),
        () => counts.rejected++,
      );
    }),
  );
  const { running } = storm;
  const lost = (keys: string[]) => keys.filter((key) => running.some(({ map }) => !map.has(key)));
  return { ...counts, lost: lost(waited).length, lostWithoutWait: lost(plain).length };
}

/** Number of sets that differ from the expected one. */
function countOthers(sets: Iterable<Set<string>>, expected: readonly string[]): number {
  return [...sets].filter(
    (set) => set.size !== expected.length || expected.some((id) => !set.has(id)),
  ).length;
}
