/** All waiting calls of a node. It finds the queue for each, and limits their number. */
import type { Random } from '../../../core/index.ts';
import type { Tags } from '../../../membership/members/member-info.ts';
import { CallQueue } from './call-queue.ts';
import type { CallerHost } from './hosts.ts';
import { Supply } from './supply.ts';

/** Says which instances may take a call. */
export interface Target {
  readonly service: string;
  readonly where: Tags;
  readonly key: string | undefined;
}

export class Dispatcher {
  readonly host: CallerHost;
  /** By service and `where`. The idle ones are kept for their order and their rests. */
  readonly groups = new Map<string, QueueGroup>();
  readonly #random: Random;
  #count = 0;
  #bytes = 0;
  /** Number of groups at which the idle ones are dropped. */
  #groupsMax = GROUPS_MIN;

  constructor(host: CallerHost, random: Random) {
    this.host = host;
    this.#random = random;
  }

  /** True if another call with a payload of this size may wait. */
  hasRoom(bytes: number): boolean {
    return this.#count < WAITING_MAX && this.#bytes + bytes <= WAITING_BYTES_MAX;
  }

  /** A call begins (1) or ends (-1) a wait. */
  countWait(change: 1 | -1, bytes: number): void {
    this.#count += change;
    this.#bytes += change * bytes;
  }

  queueOf({ key, service, where }: Target): CallQueue {
    const id = JSON.stringify([service, where]);
    let group = this.groups.get(id);
    if (group === undefined) {
      if (this.groups.size >= this.#groupsMax) {
        removeIdle(this.groups, () => true);
        this.#groupsMax = Math.max(GROUPS_MIN, 2 * this.groups.size);
      }
      group = new QueueGroup(new Supply(this.host, service, where));
      this.groups.set(id, group);
    }
    const { queues, supply } = group;
    const owner = key === undefined ? undefined : supply.ownerOf(key);
    let queue = queues.get(owner);
    if (queue === undefined) {
      removeIdle(queues, (member) => member !== undefined && !supply.lists(member));
      queue = new CallQueue(this.host, supply, owner, this.#random);
      queues.set(owner, queue);
    }
    return queue;
  }

  *queues(): Iterable<CallQueue> {
    for (const { queues } of this.groups.values()) yield* queues.values();
  }
}

/** One queue for calls without a key, and one for each owner of keys. No key is stored. */
class QueueGroup {
  readonly service: string;
  readonly supply: Supply;
  readonly queues = new Map<string | undefined, CallQueue>();

  constructor(supply: Supply) {
    this.service = supply.service;
    this.supply = supply;
  }

  get waiting(): number {
    return [...this.queues.values()].reduce((sum, { waiting }) => sum + waiting, 0);
  }
}

function removeIdle<K>(
  all: Map<K, { readonly waiting: number }>,
  isSpare: (key: K) => boolean,
): void {
  for (const [key, each] of all) if (isSpare(key) && each.waiting === 0) all.delete(key);
}

/** As many calls as may be open to one member, and as many bytes. */
const WAITING_MAX = 65_536;
const WAITING_BYTES_MAX = 128 * 2 ** 20;
/** So many idle groups are kept. There may be no end of them, because a `where` may have an id. */
const GROUPS_MIN = 256;
