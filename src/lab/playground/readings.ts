/** What a lesson shows of each node, read from its protocol over time. */
import type { HearsayProtocol } from '../../cluster/protocol/protocol.ts';
import { SERVICE_PREFIX, UNCHECKED, type ServiceEntry } from '../../features/services/instance.ts';
import { fromHeld } from '../../features/state/api/changes.ts';
import type { ObservedHost, ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { RedisClusterProtocol } from '../../systems/redis-cluster/protocol.ts';
import type { RumorProtocol } from '../../systems/rumor/protocol.ts';
import { LOGGED_FIELDS, type EventLog } from './event-log.ts';
import { NOTHING, type Row } from './packet-words.ts';
import type { SceneName } from './settings.ts';
import { countUntil } from './time-series.ts';
import { SCENE_KEY, SCENE_SERVICE } from './scenes.ts';

/** Shorter than the flight of a packet in a lesson. */
const SAMPLE_MS = 25;
/** As many as fit beside the picture. */
const NODES_MAX = 12;
const LOCK_STATES: Readonly<Record<string, string>> = {
  'lock-wanted': 'waits',
  'lock-granted': 'granted',
};

export class Readings {
  readonly #run: ObservedRun;
  readonly #scene: SceneName;
  readonly #log: EventLog | undefined;
  readonly #times: number[] = [];
  readonly #due = new Set<number>();
  readonly #tables: (readonly Row[])[] = [];
  readonly #nodes: readonly { lock: string; comparedMs: number[]; crossings: number }[];

  constructor(run: ObservedRun, scene: SceneName, log: EventLog | undefined) {
    this.#run = run;
    this.#scene = scene;
    this.#log = log;
    this.#nodes = run.hosts.map(() => ({ lock: NOTHING, comparedMs: [], crossings: 0 }));
    run.on(({ index }, event) => {
      const node = this.#nodes[index]!;
      node.lock = LOCK_STATES[(event as { type: string }).type] ?? node.lock;
      // The member tables are read at the same moment, so the two agree.
      this.sampleAt(Math.floor(run.elapsedMs) + 1);
    });
    this.sampleAt(0);
  }

  /** Returns a row for each of the first nodes. It is empty while the node is down. */
  at(atMs: number): readonly Row[] {
    return this.#tables[Math.max(0, countUntil(this.#times, atMs) - 1)] ?? [];
  }

  handleSend(message: object, from: number, to: number): void {
    const [node, half] = [this.#nodes[from]!, this.#nodes.length / 2];
    const { type } = message as { type: string };
    if (type === 'data-compare') node.comparedMs.push(this.#run.elapsedMs);
    if (from < half !== to < half) node.crossings++;
  }

  sampleAt(atMs: number): void {
    if (this.#due.has(atMs)) return;
    this.#due.add(atMs);
    this.#run.at(atMs, () => {
      this.#due.delete(atMs);
      this.#sample();
      // A record changes only with an event or a click, and its run can take hours.
      if (this.#scene !== 'record') this.sampleAt(atMs - (atMs % SAMPLE_MS) + SAMPLE_MS);
    });
  }

  #sample(): void {
    const { elapsedMs, hosts } = this.#run;
    const rows = hosts.slice(0, NODES_MAX).map((host) => (host.isUp ? this.#read(host) : {}));
    const before = this.#tables.at(-1);
    if (JSON.stringify(rows) === JSON.stringify(before)) return;
    this.#times.push(elapsedMs);
    this.#tables.push(rows);
    for (const [node, old] of before?.entries() ?? []) {
      for (const field of LOGGED_FIELDS) {
        const value = rows[node]![field] ?? NOTHING;
        if (value !== NOTHING && value !== old[field])
          this.#log?.handleReading(node, field, String(value));
      }
    }
  }

  #read({ index, protocol }: ObservedHost): Row {
    const { comparedMs, crossings, lock } = this.#nodes[index]!;
    const hearsay = protocol as HearsayProtocol;
    switch (this.#scene) {
      case 'strangers':
      case 'broken-link':
        return {
          members: [...protocol.members()].filter(({ status }) => status === 'alive').length,
        };
      case 'heartbeats': {
        const failing = [...protocol.members()].find(({ name }) => name === 'n5');
        return { status: failing?.status ?? 'removed', heartbeat: failing?.counter };
      }
      case 'record':
        return (protocol as RumorProtocol).record!;
      case 'repair':
        return { keys: hearsay.data.mapSize };
      case 'partition': {
        const held = hearsay.data.mapGet(SCENE_KEY);
        const letter = held && String.fromCodePoint((fromHeld(held) as Uint8Array).at(-1)!);
        return { merged: letter ?? NOTHING, decided: lock };
      }
      case 'slots':
        return redisRow(protocol as RedisClusterProtocol);
      case 'zones':
        return { crossings };
      case 'interval':
        if (comparedMs.length < 2) return { interval: NOTHING };
        return { interval: ((comparedMs.at(-1)! - comparedMs.at(-2)!) / 1000).toFixed(1) };
      case 'service': {
        const held = hearsay.data.get('n0', SERVICE_PREFIX + SCENE_SERVICE);
        const entry = held && (fromHeld(held) as unknown as { entries: ServiceEntry[] }).entries[0];
        if (entry === undefined || entry.why === UNCHECKED) return { health: NOTHING };
        return { health: entry.why ? 'fails' : 'passes' };
      }
    }
  }
}

function redisRow(protocol: RedisClusterProtocol): Row {
  const members = new Map(Array.from(protocol.members(), (member) => [member.name, member]));
  const slotOwner = protocol.nodeForKey(SCENE_KEY) ?? NOTHING;
  return {
    role: protocol.ownHeader.master === undefined ? 'master' : 'replica',
    verdict: members.get('n0')?.status,
    slotOwner,
    epoch: members.get(slotOwner)?.counter ?? NOTHING,
  };
}
