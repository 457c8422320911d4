/** A user's program as a design of the simulator. It adds the events that the lab reads. */
import { hashText, NOBODY, textBytes } from '../../core/index.ts';
import type { Design, Env, MemberView, Protocol, Status } from '../../core/index.ts';
import { WALL_START_MS } from '../../sim/engine/sim-env.ts';
import type { ObservedHost } from '../../sim/scenario/scenario-design.ts';
import { ListedMembers } from '../../systems/listed-members.ts';
import type { DesignEvent } from '../membership/status-change.ts';
import type { OwnFile } from './own-file.ts';
import { MESSAGE_BYTES_MAX, OwnNode, type OwnConfig, type OwnMessage } from './own-node.ts';
import type { Change, RowChange } from './views.ts';

export type OwnEvent = DesignEvent | { readonly type: 'own'; readonly change: Change };
type OwnEnv = Env<OwnMessage, OwnEvent>;

/** What the nodes of one run share. A program sends to names, so the lab resolves them. */
export interface Directory {
  readonly hosts: Map<string, ObservedHost>;
  /** Number of verdicts against each member. As its incarnation, it lets each of them count. */
  readonly doubts: Map<string, number>;
}

/** Creates the design of one run. Fill `hosts` before the run starts. */
export function ownProtocolDesign(
  file: OwnFile,
  hosts: Directory['hosts'],
): Design<OwnConfig, OwnMessage, OwnEvent, Directory, OwnProtocol> {
  return {
    name: 'own',
    packetBytesMax: MESSAGE_BYTES_MAX,
    share: () => ({ hosts, doubts: new Map() }),
    codec: () => ({ sizeOf: ({ json }) => textBytes(json), encode: noWire, decode: noWire }),
    create: (config, directory) => new OwnProtocol(file, config, directory),
  };
}

function noWire(): never {
  throw new Error('the messages of a file are text already, so its runs do not use `wire`');
}

export class OwnProtocol extends ListedMembers implements Protocol<OwnMessage, OwnEvent> {
  readonly node: OwnNode;
  readonly name: string;
  readonly #directory: Directory;
  readonly #timers = new Map<number, () => void>();

  #live = 1;
  #timerCount = 0;
  /** Covers what the node has sent and shown. Each timer carries it into the trace hash. */
  #hash = 0;
  /** Set only while a handler runs. */
  #env: OwnEnv | undefined;
  #clockOffsetMs = 0;

  constructor(file: OwnFile, config: OwnConfig, directory: Directory) {
    super();
    this.name = config.name;
    this.#directory = directory;
    const env = (): OwnEnv => {
      if (this.#env !== undefined) return this.#env;
      throw new Error(`it uses the node of ${config.name}: ${KEEP_STATE_INSIDE}`);
    };
    this.node = new OwnNode(file, config, {
      now: () => Math.round(env().now + this.#clockOffsetMs) + 0, // Adding 0 turns -0 into 0.
      random: () => env().random,
      send: (to, message) => {
        this.#hash = hashText(message.json, this.#hash);
        const { self } = directory.hosts.get(to)!;
        if (self !== NOBODY) env().send(self, message);
      },
      after: (delayMs, run) => {
        this.#timers.set(++this.#timerCount, run);
        env().after(delayMs, 0, this.#timerCount * HASHES + (this.#hash % HASHES));
      },
      report: (change) => {
        if ('key' in change) this.#hash = hashText(`${change.key} ${change.value}`, this.#hash);
        env().emit({ type: 'own', change });
        if (change.type === 'members') this.#emitStatus(env(), change);
      },
    });
  }

  start(env: OwnEnv): void {
    this.#clockOffsetMs = env.wallMs - WALL_START_MS - env.now;
    this.#handle(env, () => this.node.start());
  }

  receive(env: OwnEnv, _from: number, message: OwnMessage): void {
    this.#handle(env, () => this.node.receive(message));
  }

  wake(env: OwnEnv, _timer: number, arg: number): void {
    const id = Math.floor(arg / HASHES);
    this.#handle(env, this.#timers.get(id)!);
    this.#timers.delete(id);
  }

  unreachable(): void {}

  write(env: OwnEnv, key: string, value: string): void {
    this.#handle(env, () => this.node.write(key, value));
  }

  *members(): Iterable<MemberView> {
    yield this.#viewOf(this.name, 'alive');
    for (const [name, status] of this.node.tables.members)
      if (name !== this.name) yield this.#viewOf(name, status);
  }

  /** Counted as the list changes, because `converge` asks after each change. */
  override get live(): number {
    return this.#live;
  }

  #handle(env: OwnEnv, handler: () => void): void {
    this.#env = env;
    handler();
    this.#env = undefined;
  }

  /** A removed member counts as dead. */
  #emitStatus(env: OwnEnv, { key, before = 'dead', value = 'dead' }: RowChange): void {
    if (key === this.name || value === before) return;
    this.#live += Number(value !== 'dead') - Number(before !== 'dead');
    const { doubts } = this.#directory;
    if (value !== 'alive') doubts.set(key, (doubts.get(key) ?? 0) + 1);
    env.emit({ type: EVENTS[value]!, member: this.#viewOf(key, value) });
  }

  #viewOf(name: string, status: string): MemberView {
    const { doubts, hosts } = this.#directory;
    const counter = doubts.get(name) ?? 0;
    return { name, peer: hosts.get(name)!.self, start: 0, counter, status: status as Status };
  }
}

export const KEEP_STATE_INSIDE = 'declare all variables inside the exported function';

/** The argument of a timer is its number times this, plus a part of the hash. */
const HASHES = 2 ** 20;

const EVENTS: Readonly<Record<string, string>> = {
  alive: 'member-joined',
  suspect: 'member-suspected',
  dead: 'member-failed',
};
