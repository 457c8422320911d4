/** Values on a ring of nodes: reads, writes, hints for nodes that do not answer, anti-entropy. */
import { type Peer, hashText } from '../../core/index.ts';
import { mergeClocks, type VectorClock } from '../vector-clock.ts';
import type { DynamoConfig } from './config.ts';
import type { DynamoEnv, DynamoMessage, ValueVersion } from './messages.ts';
import { newest, TREE_DEPTH, ValueStore } from './value-store.ts';

/** The members of the cluster, as the storage needs them. */
export interface StorageMembers {
  names(): readonly string[];
  hasFailed(name: string): boolean;
  /** Sends a message that the member must answer. */
  ask(env: DynamoEnv, name: string, message: DynamoMessage): void;
}

export class DynamoStorage {
  readonly #config: DynamoConfig;
  readonly #members: StorageMembers;
  readonly #store = new ValueStore();
  /** Values for members that did not answer, by name. */
  readonly #hints = new Map<string, ValueVersion[]>();
  readonly #requests = new OpenRequests();
  #requestCount = 0;
  #ring: HashRing | undefined;
  /** Counts the writes of this node. It begins with the start time, so no number is used twice. */
  #writes = 0;

  constructor(config: DynamoConfig, members: StorageMembers) {
    this.#config = config;
    this.#members = members;
  }

  start(firstWrite: number): void {
    this.#writes = firstWrite;
  }

  handleMembersChange(): void {
    this.#ring = undefined;
  }

  /** @param name the sender, if it is a member */
  receive(env: DynamoEnv, from: Peer, name: string | undefined, message: DynamoMessage): void {
    switch (message.type) {
      case 'put':
        this.#keep(message.version, message.hintFor);
        return env.sendReliably(from, { type: 'put-reply', id: message.id }, 0);
      case 'put-reply':
        return this.#finish(env, this.#requests.answer(message.id), true);
      case 'get': {
        const versions = this.#versionsAt(message.key);
        return env.sendReliably(from, { type: 'get-reply', id: message.id, versions }, 0);
      }
      case 'get-reply':
        return this.#finish(env, this.#requests.answer(message.id, message.versions), true);
      case 'tree':
        if (name !== undefined) this.#compareTree(env, from, name, message);
        return;
      case 'versions':
        for (const version of message.versions) this.#store.add(version);
        return;
      default:
    }
  }

  /** Gives up requests that have waited too long. */
  expireRequests(env: DynamoEnv): void {
    for (const request of this.#requests.takeBefore(env.now - this.#config.timeoutMs))
      this.#finish(env, request, false);
  }

  /** Hands over the values that another node should have. It answers this one. */
  sendHints(env: DynamoEnv, to: Peer, name: string): void {
    const versions = this.#hints.get(name);
    this.#hints.delete(name);
    if (versions !== undefined) env.sendReliably(to, { type: 'versions', versions }, 0);
  }

  versionsOf(key: string): readonly ValueVersion[] {
    return this.#store.get(key);
  }

  /**
   * The nodes that store a key. The next ones on the ring stand in for those that do not answer,
   * and keep a hint with the name of the right node.
   */
  #replicasFor(key: string): (readonly [receiver: string, hintFor: string])[] {
    const nodes = this.#nodesFor(key);
    const wanted = nodes.slice(0, this.#config.replicas);
    const spare = nodes
      .slice(this.#config.replicas)
      .filter((name) => !this.#members.hasFailed(name));
    return wanted.flatMap((name) => {
      if (!this.#members.hasFailed(name)) return [[name, ''] as const];
      const standIn = spare.shift();
      return standIn === undefined ? [] : [[standIn, name] as const];
    });
  }

  #nodesFor(key: string): string[] {
    this.#ring ??= new HashRing(this.#members.names(), this.#config.virtualNodes);
    return this.#ring.nodesFor(key);
  }

  #keep(version: ValueVersion, hintFor: string): void {
    if (hintFor === '') this.#store.add(version);
    else this.#hints.set(hintFor, [...(this.#hints.get(hintFor) ?? []), version]);
  }

  /** Versions that this node has, also those for another one. */
  #versionsAt(key: string): readonly ValueVersion[] {
    const hints = [...this.#hints.values()].flat().filter((version) => version.key === key);
    return newest([...this.#store.get(key), ...hints]);
  }

  /** @param value written after the read, if it is given */
  read(env: DynamoEnv, key: string, value?: string): number {
    const id = ++this.#requestCount;
    const needed = this.#config.reads;
    const none = { isWriting: false, answers: 0, versions: [] };
    this.#requests.set(id, { ...none, id, key, value, needed, sinceMs: env.now });
    for (const [receiver] of this.#replicasFor(key)) {
      if (receiver !== this.#config.name)
        this.#members.ask(env, receiver, { type: 'get', id, key });
      else this.#finish(env, this.#requests.answer(id, this.#versionsAt(key)), true);
    }
    return id;
  }

  #write(env: DynamoEnv, request: OpenRequest): void {
    const { id, key, value = '', versions } = request;
    const { name, writes: needed } = this.#config;
    const clocks = versions.map(({ clock }) => clock);
    const seen = clocks.reduce((a, b) => mergeClocks(a, b), new Map<string, number>());
    const others = [...seen].filter(([node]) => node !== name).slice(1 - CLOCK_ENTRIES_MAX);
    const clock: VectorClock<string> = new Map([...others, [name, ++this.#writes]]);
    this.#requests.set(id, { ...request, needed, isWriting: true, answers: 0, sinceMs: env.now });
    const version = { key, value, clock };
    for (const [receiver, hintFor] of this.#replicasFor(key)) {
      if (receiver !== name)
        this.#members.ask(env, receiver, { type: 'put', id, version, hintFor });
      else {
        this.#keep(version, hintFor);
        this.#finish(env, this.#requests.answer(id), true);
      }
    }
  }

  /** Goes on with a write, or reports a result. A read also repairs replicas that are behind. */
  #finish(env: DynamoEnv, request: OpenRequest | undefined, isDone: boolean): void {
    if (request === undefined) return;
    const { id, key, value, isWriting, needed } = request;
    if (value !== undefined) {
      if (isDone && !isWriting) this.#write(env, request);
      else env.emit({ type: 'put-done', id, isStored: isDone });
      return;
    }
    const versions = newest(request.versions);
    env.emit({
      type: 'get-done',
      id,
      values: isDone ? versions.map((one) => one.value) : undefined,
    });
    if (!isDone || request.versions.length === versions.length * needed) return;
    for (const [name] of this.#replicasFor(key)) {
      if (name === this.#config.name) for (const version of versions) this.#store.add(version);
      else this.#members.ask(env, name, { type: 'versions', versions });
    }
  }

  // Anti-entropy.

  /** Compares the keys that both nodes store, from the root of the tree down. */
  sendTree(env: DynamoEnv, to: Peer, name: string, path: readonly number[] = []): void {
    const hashes = this.#store.hashesBelow(path, this.#sharedWith(name));
    env.sendReliably(to, { type: 'tree', path, hashes }, 0);
  }

  #compareTree(
    env: DynamoEnv,
    from: Peer,
    name: string,
    { path, hashes }: Extract<DynamoMessage, { type: 'tree' }>,
  ): void {
    if (path.length >= TREE_DEPTH) return;
    const isShared = this.#sharedWith(name);
    const own = this.#store.hashesBelow(path, isShared);
    for (const [branch, hash] of own.entries()) {
      if (hash === hashes[branch]) continue;
      const below = [...path, branch];
      if (below.length < TREE_DEPTH) this.sendTree(env, from, name, below);
      else {
        const versions = this.#store.versionsBelow(below, isShared);
        env.sendReliably(from, { type: 'versions', versions }, 0);
      }
    }
  }

  #sharedWith(name: string): (key: string) => boolean {
    const { replicas, name: own } = this.#config;
    return (key) => {
      const nodes = this.#nodesFor(key).slice(0, replicas);
      return nodes.includes(name) && nodes.includes(own);
    };
  }
}

/** A longer vector clock loses its oldest entries. */
const CLOCK_ENTRIES_MAX = 10;

/** A read or a write that this node coordinates. A write reads first. */
interface OpenRequest {
  readonly id: number;
  readonly key: string;
  /** Undefined for a read. */
  readonly value: string | undefined;
  readonly isWriting: boolean;
  readonly sinceMs: number;
  /** Number of answers that are needed. */
  readonly needed: number;
  readonly answers: number;
  readonly versions: readonly ValueVersion[];
}

class OpenRequests extends Map<number, OpenRequest> {
  /** Counts an answer. Removes and returns the request if it was the last one needed. */
  answer(id: number, more: readonly ValueVersion[] = []): OpenRequest | undefined {
    const known = this.get(id);
    if (known === undefined) return undefined;
    const answers = known.answers + 1;
    const request = { ...known, answers, versions: [...known.versions, ...more] };
    this.set(id, request);
    if (answers < request.needed) return undefined;
    this.delete(id);
    return request;
  }

  /** Removes and returns the requests that were opened before a time. */
  takeBefore(atMs: number): OpenRequest[] {
    const late = [...this.values()].filter(({ sinceMs }) => sinceMs <= atMs);
    for (const { id } of late) this.delete(id);
    return late;
  }
}

/** Consistent hashing: each node has several positions on a ring of 2^32. */
export class HashRing {
  readonly #tokens: readonly (readonly [position: number, name: string])[];

  constructor(names: Iterable<string>, virtualNodes: number) {
    const tokens = [...names].flatMap((name) =>
      Array.from({ length: virtualNodes }, (_, i) => [hashText(`${name}#${i}`), name] as const),
    );
    this.#tokens = tokens.sort(([a, x], [b, y]) => a - b || (x < y ? -1 : 1));
  }

  /** All nodes in the order in which the ring has them after the key. The first ones store it. */
  nodesFor(key: string): string[] {
    const position = hashText(key);
    const next = this.#tokens.findIndex(([token]) => token >= position);
    const start = Math.max(0, next);
    return [
      ...new Set(
        [...this.#tokens.slice(start), ...this.#tokens.slice(0, start)].map(([, name]) => name),
      ),
    ];
  }
}
