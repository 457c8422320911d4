/** One start of a user's program. The simulator and real processes run this same class. */
import { textBytes, type Random } from '../../core/index.ts';
import type { LabNode, LabProgram } from './gossip-program.ts';
import { frozenCopy, jsonText, kindOf, notJson } from './json-text.ts';
import { NodePeers } from './node-peers.ts';
import { NodeTable } from './node-table.ts';
import type { OwnConfig } from './own-config.ts';
import { ResultError, type OwnFile } from './own-file.ts';
import type { Change, Table } from './views.ts';

type Agent = ReturnType<LabProgram>;

export interface OwnMessage {
  /** The field `type` of the user's message, for labels and for counting bytes. */
  readonly type: string;
  readonly from: string;
  readonly json: string;
  readonly bytes: number;
}

/** What a node needs from the place where it runs. */
export interface Surroundings {
  now(): number;
  random(): Random;
  /** @param to the index of the receiver */
  send(to: number, message: OwnMessage): void;
  /** Passes the handler to `OwnNode.run` after the delay. */
  after(delayMs: number, handler: () => void): void;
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

/** Links a program's `node` to its implementation. */
const OWNER = Symbol('owner');
type Owned = { readonly [OWNER]: OwnNode };

export class OwnNode {
  /** Shared by all nodes. Accessors in an object literal would give each its own hidden class. */
  static readonly #ACCESSORS: PropertyDescriptorMap = {
    now: {
      enumerable: true,
      get(this: Owned): number {
        this[OWNER].#checkActive();
        return this[OWNER].#nowMs;
      },
    },
    peers: {
      enumerable: true,
      configurable: true,
      get(this: Owned): string[] {
        return this[OWNER].#peers.list;
      },
      set(value: unknown): void {
        Object.defineProperty(this, 'peers', { value, writable: true });
      },
    },
  };

  /** Undefined if the program has neither `members` nor `values`. */
  tables: Partial<Record<Table, NodeTable>> | undefined;
  readonly #file: OwnFile;
  readonly #config: OwnConfig;
  readonly #around: Surroundings;
  readonly #peers: NodePeers;
  #agent!: Agent;
  #repeaters: readonly { readonly ms: number; ticks: number }[] = [];
  #phase: 'idle' | 'handling' | 'reading' = 'idle';
  #nowMs = 0;
  #effectsSinceMs = 0;
  #effects = 0;

  constructor(file: OwnFile, config: OwnConfig, around: Surroundings) {
    this.#file = file;
    this.#config = config;
    this.#around = around;
    this.#peers = new NodePeers(config);
  }

  has(method: keyof Agent): boolean {
    return typeof this.#agent?.[method] === 'function';
  }

  /** How often a repeating timer with this period has fired; 0 if there is none. */
  ticksOf(periodMs: number): number {
    return Math.max(0, ...this.#repeaters.map(({ ms, ticks }) => (ms === periodMs ? ticks : 0)));
  }

  start(): void {
    const [{ options, roster }, around] = [this.#config, this.#around];
    this.#peers.takePlace();
    this.run(() => {
      this.#agent = checkedAgent(this.#file.program(this.#interface(), options));
      if (this.has('members')) this.#peers.freeze();
      const tables = (['members', 'values'] as const).filter((table) => this.has(table));
      for (const table of tables)
        (this.tables ??= {})[table] = new NodeTable(table, roster, (row) => around.report(row));
      around.report({ type: 'started', tables });
    });
    const readLater = (): void => around.after(READ_MS, readLater);
    // Timers also carry the content of messages into the trace hash, so each node needs one.
    if (this.tables || this.#repeaters.length === 0) readLater();
  }

  receive({ from, json }: Pick<OwnMessage, 'from' | 'json'>): void {
    this.run(() => this.#agent.receive(JSON.parse(json), from), from);
  }

  write(key: string, value: string): void {
    this.run(() => {
      this.#agent.write!(key, value);
      if (kindOf(this.#agent.values?.()?.[key]) === 'Object')
        throw new Error(`values() must return only the value for ${key}, without its version`);
    });
  }

  /** Runs a handler, and reports what it has changed in the tables. */
  run(handler: () => void, from?: string): void {
    const now = (this.#nowMs = this.#around.now());
    this.#peers.update();
    this.#file.guard({ name: this.#config.name, now }, () => {
      this.#phase = 'handling';
      handler();
      this.#phase = 'reading';
      this.tables?.members?.read(this.#agent.members!(), from);
      this.tables?.values?.read(this.#agent.values!(), from);
      this.#phase = 'idle';
    });
  }

  /** Returns a frozen copy of `state()`, or null without one. Call it inside the file's guard. */
  readState(nowMs: number): unknown {
    this.#nowMs = nowMs;
    this.#phase = 'reading';
    const state = this.has('state') ? this.#agent.state!() : null;
    this.#phase = 'idle';
    const problem = notJson(state);
    if (problem === undefined) return frozenCopy(state);
    throw new ResultError(
      `state() is not valid JSON, because it contains ${problem}`,
      this.#agent.state,
    );
  }

  #interface(): LabNode {
    const { index, name, roster } = this.#config;
    const node: Omit<LabNode, 'now' | 'peers'> & Owned = {
      name,
      index,
      count: roster.names.length,
      random: () => this.#random.float(),
      pick: (list, count) => this.#peers.pick(list, count, this.#random),
      pickPeers: (count) => this.#peers.pickPeers(count, this.#random),
      send: (to, message) => this.#send(to, message),
      every: (ms, run) => this.#every(ms, run),
      after: (ms, run) => {
        checkTimer('after', ms, 0, run);
        this.#after(ms, run);
      },
      log: (...parts) => {
        this.#countEffect('logs');
        this.#around.report({ type: 'log', text: this.#file.format(...parts) });
      },
      [OWNER]: this,
    };
    return Object.defineProperties(node as LabNode & Owned, OwnNode.#ACCESSORS);
  }

  get #random(): Random {
    this.#checkActive();
    return this.#around.random();
  }

  #send(to: string, message: unknown): void {
    this.#countEffect('sends');
    const receiver = this.#config.roster.indexes.get(to);
    if (receiver === undefined)
      throw new Error(`node.send needs the name of one node, not ${JSON.stringify(to)}`);
    const json = jsonText(message, 'the message');
    const bytes = textBytes(json);
    if (bytes > MESSAGE_BYTES_MAX)
      throw new Error(`a message of ${bytes} bytes is over the limit of 64 kB: split it`);
    const given = (message as { type?: unknown } | null)?.type;
    const type = isLabel(given) ? given : 'message';
    this.#around.send(receiver, { type, from: this.#config.name, json, bytes });
  }

  #every(ms: number, run: () => void): void {
    checkTimer('every', ms, 1, run);
    const repeater = { ms, ticks: 0 };
    this.#repeaters = this.#repeaters.concat(repeater);
    const tick = (): void => {
      repeater.ticks++;
      this.#after(ms, tick);
      run();
    };
    this.#after(this.#random.float() * ms, tick);
  }

  #after(delayMs: number, run: () => void): void {
    this.#countEffect('sets timers');
    this.#around.after(delayMs, run);
  }

  #checkActive(): void {
    if (this.#phase === 'idle')
      throw new Error(`it uses ${this.#config.name}'s node object: ${KEEP_STATE_INSIDE}`);
  }

  #countEffect(verb: string): void {
    this.#checkActive();
    if (this.#phase === 'reading')
      throw new Error(`it ${verb} in members(), values() or state(), which must be read-only`);
    // The clock can also jump back.
    if (Math.abs(this.#nowMs - this.#effectsSinceMs) >= 1000) {
      this.#effectsSinceMs = this.#nowMs;
      this.#effects = 0;
    }
    if (++this.#effects <= EFFECTS_MAX) return;
    const countMax = EFFECTS_MAX + EFFECTS_PER_NODE_MAX * this.#config.roster.names.length;
    if (this.#effects <= countMax) return;
    throw new Error(
      `it ${verb} endlessly, over ${countMax} times in a second: ` +
        'look for a loop, or for replies that trigger more replies',
    );
  }
}

export const KEEP_STATE_INSIDE = 'declare all variables inside the exported function';

function checkedAgent(agent: Agent | undefined): Agent {
  if (typeof agent?.receive !== 'function')
    throw new Error('the exported function must return an object with receive(message, from)');
  for (const name of ['members', 'write', 'values'] as const) {
    if (name in agent && typeof agent[name] !== 'function')
      throw new Error(`${name} must be a function`);
  }
  if ('values' in agent && !('write' in agent))
    throw new Error('values() needs write(key, value); for other data, use state()');
  if ('write' in agent && !('values' in agent || 'state' in agent))
    throw new Error('write(key, value) needs values() or state(), to show what a node has stored');
  return agent;
}

/** A short word that can also be the key of an object. */
function isLabel(type: unknown): type is string {
  return typeof type === 'string' && /^\p{L}[\p{L}\d _-]{0,23}$/u.test(type) && !(type in {});
}

function checkTimer(name: string, ms: number, msMin: number, run: unknown): void {
  if (Number.isFinite(ms) && ms >= msMin && typeof run === 'function') return;
  const hint = ms === undefined ? ': give each option a default, as in { intervalMs = 500 }' : '';
  throw new Error(`node.${name} needs a time of at least ${msMin} ms and a function${hint}`);
}
