/** A user's program as a design of the simulator. It adds the events that the lab reads. */
import { hashText, NOBODY } from '../../core/index.ts';
import type { Design, Env, MemberView, Protocol, Random, Status } from '../../core/index.ts';
import { WALL_START_MS } from '../../sim/engine/sim-env.ts';
import type { ObservedHost } from '../../sim/scenario/scenario-design.ts';
import { ListedMembers } from '../../systems/listed-members.ts';
import type { DesignEvent } from '../designs/status-change.ts';
import type { OwnFile } from './own-file.ts';
import { MESSAGE_BYTES_MAX, OwnNode, type OwnMessage, type Surroundings } from './own-node.ts';
import type { OwnConfig, Roster } from './own-config.ts';
import type { Change, RowChange } from './views.ts';

export type OwnEvent = DesignEvent | { readonly type: 'own'; readonly change: Change };
type OwnEnv = Env<OwnMessage, OwnEvent>;

/** What the nodes of one run share. */
export class Directory {
  /** Set it before the run starts. */
  hosts: readonly ObservedHost[] = [];
  /** Number of verdicts against each member. As its incarnation, it lets each of them count. */
  readonly doubts = new Map<string, number>();
  /** Gets each message that arrives. */
  onMessage: ((message: OwnMessage) => void) | undefined;
}

/** Creates the design of one run. */
export function ownProtocolDesign(
  file: OwnFile,
  directory: Directory,
): Design<OwnConfig, OwnMessage, OwnEvent, Directory, OwnProtocol> {
  return {
    name: 'own',
    packetBytesMax: MESSAGE_BYTES_MAX,
    share: () => directory,
    codec: () => ({ sizeOf: ({ bytes }) => bytes, encode: noWire, decode: noWire }),
    create: (config) => new OwnProtocol(file, config, directory),
  };
}

function noWire(): never {
  throw new Error('`wire` does not apply to a custom protocol, whose messages are already JSON');
}

export class OwnProtocol
  extends ListedMembers
  implements Protocol<OwnMessage, OwnEvent>, Surroundings
{
  readonly node: OwnNode;
  readonly name: string;
  readonly #directory: Directory;
  readonly #roster: Roster;
  /** One pending timer has fields of its own, so a node with a single timer needs no map. */
  #timer: (() => void) | undefined;
  #timerId = 0;
  #moreTimers: Map<number, () => void> | undefined;
  #timerCount = 0;
  #live = 1;
  /** Covers what the node has sent and shown. Each timer carries it into the trace hash. */
  #hash = 0;
  /** Set only while a handler runs. */
  #env: OwnEnv | undefined;
  /** From the simulator's monotonic clock to `node.now`. */
  #clockOffsetMs = Infinity;

  constructor(file: OwnFile, config: OwnConfig, directory: Directory) {
    super();
    this.name = config.name;
    this.#directory = directory;
    this.#roster = config.roster;
    this.node = new OwnNode(file, config, this);
  }

  start(env: OwnEnv): void {
    this.#handle(env, () => this.node.start());
  }

  receive(env: OwnEnv, _from: number, message: OwnMessage): void {
    this.#directory.onMessage?.(message);
    this.#handle(env, () => this.node.receive(message));
  }

  wake(env: OwnEnv, _timer: number, arg: number): void {
    const id = Math.floor(arg / HASHES);
    const handler = id === this.#timerId ? this.#timer : this.#moreTimers!.get(id);
    if (id === this.#timerId) this.#timer = undefined;
    else this.#moreTimers!.delete(id);
    this.#handle(env, () => this.node.run(handler!));
  }

  unreachable(): void {}

  write(env: OwnEnv, key: string, value: string): void {
    this.#handle(env, () => this.node.write(key, value));
  }

  now(): number {
    return Math.round(this.#env!.now + this.#clockOffsetMs) + 0; // Adding 0 turns -0 into 0.
  }

  random(): Random {
    if (this.#env !== undefined) return this.#env.random;
    throw new Error('it draws random numbers in state(), which must be read-only');
  }

  send(to: number, message: OwnMessage): void {
    this.#hash = hashText(message.json, this.#hash) | 0;
    const { self } = this.#directory.hosts[to]!;
    if (self !== NOBODY) this.#env!.send(self, message);
  }

  after(delayMs: number, handler: () => void): void {
    const id = ++this.#timerCount;
    if (this.#timer === undefined) {
      this.#timer = handler;
      this.#timerId = id;
    } else (this.#moreTimers ??= new Map()).set(id, handler);
    this.#env!.after(delayMs, 0, id * HASHES + (this.#hash & (HASHES - 1)));
  }

  report(change: Change): void {
    if ('key' in change) this.#hash = hashText(`${change.key} ${change.value}`, this.#hash) | 0;
    this.#env!.emit({ type: 'own', change });
    if (change.type === 'members') this.#emitStatus(this.#env!, change);
  }

  *members(): Iterable<MemberView> {
    yield this.#viewOf(this.name, 'alive');
    for (const [name, status] of this.node.tables?.members?.rows ?? [])
      if (name !== this.name) yield this.#viewOf(name, status);
  }

  /** Counted as the list changes, because `converge` asks after each change. */
  override get live(): number {
    return this.#live;
  }

  #handle(env: OwnEnv, handler: () => void): void {
    const offsetMs = env.wallMs - WALL_START_MS - env.now;
    // Follows jumps of the wall clock, but not its rounding errors.
    if (Math.abs(offsetMs - this.#clockOffsetMs) > 0.5) this.#clockOffsetMs = offsetMs;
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
    const { self: peer } = hosts[this.#roster.indexes.get(name)!]!;
    return { name, peer, start: 0, counter, status: status as Status };
  }
}

/** The argument of a timer is its number times this, plus a part of the hash. */
const HASHES = 2 ** 20;

const EVENTS: Readonly<Record<string, string>> = {
  alive: 'member-joined',
  suspect: 'member-suspected',
  dead: 'member-failed',
};
