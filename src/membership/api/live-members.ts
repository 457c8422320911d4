/** The live members as a cached list, and the moments at which its changes have settled. */
import { badArgument, checkFunction } from '../../core/arguments.ts';
import type { Member } from './member.ts';
import { MEMBER_EVENTS, type AbortSignalLike, type NodeHandle } from './node-handle.ts';
import { SettleTimer } from './settle-timer.ts';
import { onAbort, onlySignalOf, type SubscribeOptions } from './subscription.ts';

/**
 * Emitted when the set of members that can accept work (live and `sound`) changes. A restarted
 * member appears in both `removed` and `added`.
 */
export interface MembersChange {
  /** Members added to the set. */
  readonly added: readonly Member[];
  /** Members that are no longer in the set, as they were before the change. */
  readonly removed: readonly Member[];
  /** All members in the set after the change. */
  readonly members: readonly Member[];
}

export class LiveMembers {
  readonly #node: NodeHandle;
  readonly #observers = new Set<() => unknown>();
  readonly #waiters = new Set<() => void>();
  readonly #timer: SettleTimer;
  #list: readonly Member[] | undefined;

  constructor(node: NodeHandle) {
    this.#node = node;
    this.#timer = new SettleTimer({
      after: (ms, run) => node.platform.after(ms, run),
      liveMembers: () => this.list,
      onSettled: () => this.#notify(),
    });
    node.events.on([...MEMBER_EVENTS, 'joined', 'slept', 'roles-changed'], ({ type }) =>
      this.handleEvent(type),
    );
    node.events.on('instance-ended', () => void Promise.resolve().then(() => this.#notify()));
  }

  /** The same array until a member changes. Empty after this node has stopped. */
  get list(): readonly Member[] {
    const instance = this.#node.last;
    if (instance === undefined || instance.phase === 'stopped') return NO_MEMBERS;
    return (this.#list ??= [...instance.allMembers(true)]);
  }

  /**
   * Calls `listener` when the members that `select` returns have changed and settled. Returns a
   * function that ends this.
   *
   * @param traitOf a value of a member whose change counts, too; `select` must keep its order
   */
  observe(
    select: () => readonly Member[],
    listener: (change: MembersChange, before: readonly Member[]) => unknown,
    traitOf: (member: Member) => unknown = () => undefined,
  ): () => void {
    let members = select();
    const observer = (): unknown => {
      const before = members;
      members = select();
      const [added, removed] = [without(members, before), without(before, members)];
      const hasChanged =
        added.length + removed.length > 0 ||
        members.some((member, i) => traitOf(member) !== traitOf(before[i]!));
      return hasChanged && listener({ added, removed, members }, before);
    };
    this.#observers.add(observer);
    return () => void this.#observers.delete(observer);
  }

  /** Resolves when a change of the members makes `holds` true, at an abort, or after `waitMs`. */
  until(holds: () => boolean, waitMs: number, signal?: AbortSignalLike): Promise<void> {
    if (signal?.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        this.#waiters.delete(check);
        cancel();
        unlisten();
        resolve();
      };
      const check = (): void => {
        if (holds()) end();
      };
      const cancel = this.#node.platform.after(Math.max(0, waitMs), end);
      const unlisten = onAbort(signal, end);
      this.#waiters.add(check);
      check();
    });
  }

  /** Call with `member-updated` after a change of the own tags, which emits no event. */
  handleEvent(type: string): void {
    this.#list = undefined;
    for (const check of this.#waiters) check();
    if (this.#observers.size > 0 || this.#timer.isWaiting) this.#timer.handleEvent(type);
  }

  #notify(): void {
    this.#timer.cancel();
    this.#list = undefined;
    for (const check of this.#waiters) check();
    for (const observer of this.#observers) this.#node.listeners.call('change or moved', observer);
  }
}

/** The `on` and `off` of an object with one type of event. */
export class Subscriptions<E> {
  readonly #type: string;
  readonly #subscribe: (listener: (event: E) => unknown) => () => void;
  readonly #stops = new Map<unknown, () => void>();

  constructor(type: string, subscribe: (listener: (event: E) => unknown) => () => void) {
    this.#type = type;
    this.#subscribe = subscribe;
  }

  /**
   * Ignores a listener that it has already, as an EventTarget does.
   *
   * @throws UsageError BAD_OPTION
   */
  add(type: string, listener: (event: E) => unknown, options?: SubscribeOptions): void {
    if (type !== this.#type) throw badArgument('on', `unknown event ${type}: use ${this.#type}`);
    checkFunction('on: listener', listener);
    const signal = onlySignalOf('on', options);
    if (this.#stops.has(listener) || signal?.aborted === true) return;
    const stops = [this.#subscribe(listener), onAbort(signal, () => this.remove(listener))];
    this.#stops.set(listener, () => stops.forEach((stop) => stop()));
  }

  remove(listener: (event: E) => unknown): void {
    this.#stops.get(listener)?.();
    this.#stops.delete(listener);
  }
}

function without(members: readonly Member[], others: readonly Member[]): Member[] {
  const ids = new Set(others.map(({ nodeId }) => nodeId));
  return members.filter(({ nodeId }) => !ids.has(nodeId));
}

const NO_MEMBERS: readonly Member[] = [];
