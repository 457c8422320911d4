/** One start of a user's program. The simulator and real processes run this same class. */
import { textBytes, type Random } from '../../core/index.ts';
import { randomSample } from '../../systems/random-sample.ts';
import type { GossipAgent, GossipNode } from './gossip-program.ts';
import { jsonText, kindOf } from './json-text.ts';
import type { OwnFile } from './own-file.ts';
import type { Change, Table } from './views.ts';

export type OwnOptions = Readonly<Record<string, unknown>>;

export interface OwnConfig {
  readonly name: string;
  readonly peers: readonly string[];
  /** All nodes of the run. */
  readonly names: ReadonlySet<string>;
  readonly options: OwnOptions;
}

export interface OwnMessage {
  /** The field `type` of the user's message, for labels and for counting bytes. */
  readonly type: string;
  readonly from: string;
  readonly json: string;
}

/** What a node needs from the place where it runs. */
export interface Surroundings {
  now(): number;
  random(): Random;
  send(to: string, message: OwnMessage): void;
  after(delayMs: number, run: () => void): void;
  report(change: Change): void;
}

/** Fits into one UDP packet. */
export const MESSAGE_BYTES_MAX = 64_000;
export const ROUND_MS_DEFAULT = 500;
/** A status may depend only on the time, so the tables are also read between handlers. */
const READ_MS = 250;
/** Messages, timers and log lines of a node in one second, beside those for each other node. */
const EFFECTS_MAX = 5000;
const EFFECTS_PER_NODE_MAX = 50;
const STATUSES: readonly unknown[] = ['alive', 'suspect', 'dead'];

export class OwnNode {
  /** What the program has returned last: statuses, and values as JSON. */
  readonly tables = { members: new Map<string, string>(), values: new Map<string, string>() };
  /** Number of times that a repeating timer has run, by its period. */
  readonly ticks = new Map<number, number>();
  readonly #file: OwnFile;
  readonly #config: OwnConfig;
  readonly #around: Surroundings;
  #agent!: GossipAgent;
  #isRunning = false;
  #effects = { sinceMs: 0, count: 0 };

  constructor(file: OwnFile, config: OwnConfig, around: Surroundings) {
    this.#file = file;
    this.#config = config;
    this.#around = around;
  }

  start(): void {
    this.#run(() => {
      this.#agent = checkedAgent(this.#file.program(this.#interface(), this.#config.options));
      const tables = (['members', 'values'] as const).filter((table) => this.#agent[table]);
      this.#around.report({ type: 'started', tables });
    });
    const read = (): void => this.#run(() => this.#around.after(READ_MS, read));
    this.#around.after(READ_MS, read);
  }

  receive({ from, json }: Omit<OwnMessage, 'type'>): void {
    this.#run(() => this.#agent.receive(JSON.parse(json), from), from);
  }

  write(key: string, value: string): void {
    this.#run(() => {
      this.#agent.write!(key, value);
      if (kindOf(this.#agent.values!()?.[key]) === 'Object')
        throw new Error(`values() must give only the value for ${key}, without its version`);
    });
  }

  /** Runs a handler, and reports what it has changed in the tables. */
  #run(handler: () => void, from?: string): void {
    this.#file.guard({ name: this.#config.name, now: this.#around.now() }, () => {
      this.#isRunning = true;
      handler();
      this.#isRunning = false;
      if (this.#agent.members) this.#read('members', this.#agent.members(), from);
      if (this.#agent.values) this.#read('values', this.#agent.values(), from);
    });
  }

  #read(table: Table, given: OwnOptions, from: string | undefined): void {
    if (kindOf(given) !== 'Object') {
      const example = table === 'members' ? "{ n1: 'alive' }" : "{ x: 'A' }";
      throw new Error(`${table}() must return an object such as ${example}, not ${kindOf(given)}`);
    }
    const known = this.tables[table];
    let count = 0;
    const set = (key: string, value: string | undefined): void => {
      const before = known.get(key);
      if (value === before) return;
      if (value === undefined) known.delete(key);
      else known.set(key, table === 'members' ? this.#checkedStatus(key, value) : value);
      // A timeout can end just as a message arrives, which is then not its cause.
      const isNews = table === 'members' ? value === 'alive' : value !== undefined;
      this.#around.report({ type: table, key, value, before, from: isNews ? from : undefined });
    };
    for (const key of Object.keys(given)) {
      const value = given[key];
      if (value === undefined) continue;
      count++;
      set(key, table === 'members' ? (value as string) : jsonText(value, `the value of ${key}`));
    }
    if (count === known.size) return;
    for (const key of known.keys()) if (given[key] === undefined) set(key, undefined);
  }

  #checkedStatus(name: string, status: string): string {
    if (!this.#config.names.has(name))
      throw new Error(`members() lists "${name}", which is no node`);
    if (STATUSES.includes(status)) return status;
    const remedy = "give 'alive', 'suspect' or 'dead', or leave the name out";
    throw new Error(`members() lists ${name} as ${JSON.stringify(status)}: ${remedy}`);
  }

  #interface(): GossipNode {
    const around = this.#around;
    return {
      name: this.#config.name,
      peers: [...this.#config.peers],
      get now() {
        return around.now();
      },
      random: () => around.random().float(),
      pick(list, count) {
        if (typeof list === 'object' && Symbol.iterator in Object(list) && count >= 0)
          return randomSample(new Set(list), Math.floor(count), around.random());
        throw new Error('node.pick needs a list and a count, as in node.pick(node.peers, 3)');
      },
      send: (name, message) => this.#send(name, message),
      every: (ms, run) => {
        checkTimer('every', ms, 1, run);
        let ticks = 0;
        const tick = (): void => {
          this.ticks.set(ms, Math.max(++ticks, this.ticks.get(ms) ?? 0));
          this.#after(ms, tick);
          run();
        };
        this.#after(around.random().float() * ms, tick);
      },
      after: (ms, run) => {
        checkTimer('after', ms, 0, run);
        this.#after(ms, run);
      },
      log: (...parts: unknown[]) => {
        this.#countEffect('logs');
        const texts = parts.map((part) => (typeof part === 'string' ? part : JSON.stringify(part)));
        around.report({ type: 'log', text: texts.map(String).join(' ') });
      },
    };
  }

  #send(to: string, message: unknown): void {
    this.#countEffect('sends');
    if (!this.#config.names.has(to))
      throw new Error(`node.send needs the name of one node, not ${JSON.stringify(to)}`);
    const json = jsonText(message, 'the message');
    if (textBytes(json) > MESSAGE_BYTES_MAX)
      throw new Error(`a message of ${textBytes(json)} bytes is over the limit of 64 kB: split it`);
    const given = (message as { type?: unknown } | null)?.type;
    const type = isLabel(given) ? given : 'message';
    this.#around.send(to, { type, from: this.#config.name, json });
  }

  #after(delayMs: number, run: () => void): void {
    this.#countEffect('sets timers');
    this.#around.after(delayMs, () => this.#run(run));
  }

  #countEffect(verb: string): void {
    const now = this.#around.now();
    if (!this.#isRunning)
      throw new Error(`it ${verb} in members() or values(), which may only read`);
    if (now >= this.#effects.sinceMs + 1000) this.#effects = { sinceMs: now, count: 0 };
    const countMax = EFFECTS_MAX + EFFECTS_PER_NODE_MAX * this.#config.names.size;
    if (++this.#effects.count <= countMax) return;
    throw new Error(
      `it ${verb} without end, over ${countMax} times in a second: ` +
        'look for a loop, or for an answer that gets an answer',
    );
  }
}

function checkedAgent(agent: GossipAgent | undefined): GossipAgent {
  if (typeof agent?.receive !== 'function')
    throw new Error('the exported function must return an object with receive(message, from)');
  for (const name of ['members', 'write', 'values'] as const) {
    if (name in agent && typeof agent[name] !== 'function')
      throw new Error(`${name} must be a function`);
  }
  if ('write' in agent !== 'values' in agent)
    throw new Error('return both write(key, value) and values(), or neither');
  return agent;
}

/** A short word that can also be the key of an object. */
function isLabel(type: unknown): type is string {
  return typeof type === 'string' && /^\p{L}[\p{L}\d _-]{0,23}$/u.test(type) && !(type in {});
}

function checkTimer(name: string, ms: number, msMin: number, run: unknown): void {
  if (Number.isFinite(ms) && ms >= msMin && typeof run === 'function') return;
  const hint = ms === undefined ? ': give each option a default, as in { intervalMs = 500 }' : '';
  throw new Error(`node.${name} needs milliseconds from ${msMin}, and then a function${hint}`);
}
