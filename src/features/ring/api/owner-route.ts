/**
 * Decides when `ring.send` waits for another owner. It only repeats a call that certainly didn't
 * run, and only waits if there is a sign that a process is starting or stopping. So a misspelled
 * name or tag still fails immediately.
 */
import { BoundedMap, HearsayError, type NodeId } from '../../../core/index.ts';
import type { LiveMembers } from '../../../membership/api/live-members.ts';
import type { Member } from '../../../membership/api/member.ts';
import type { AbortSignalLike, NodeHandle } from '../../../membership/api/node-handle.ts';
import { hasTags, type Tags } from '../../../membership/members/member-info.ts';
import type { Route } from '../../kit/route.ts';

/** What all rings of a node have seen lately. */
export class OwnerHistory {
  /** Names of the messages that some owner has answered. */
  readonly answered = new BoundedMap<string, true>(ITEMS_MAX);
  /** Times at which instances were first listed. */
  readonly joinedMs = new BoundedMap<NodeId, number>(ITEMS_MAX);
  /** Times at which calls found instances unreachable. */
  readonly failedMs = new BoundedMap<NodeId, number>(ITEMS_MAX);
  /** The latest members to leave, by name. */
  readonly left = new BoundedMap<string, { tags: Tags; atMs: number }>(ITEMS_MAX);

  constructor(node: NodeHandle) {
    const { events, platform } = node;
    events.on(['member-joined', 'member-rejoined'], ({ member }) => {
      this.joinedMs.setNewest(member.nodeId, platform.now());
    });
    events.on('joined', () => this.joinedMs.setNewest(node.last!.self.nodeId, platform.now()));
    events.on('member-left', ({ member }) => {
      this.left.setNewest(member.name, { tags: member.tags, atMs: platform.now() });
    });
  }
}

export interface RouteParts {
  readonly node: NodeHandle;
  readonly live: LiveMembers;
  readonly history: OwnerHistory;
}

/** The ring, as the route of one call sees it. */
export interface KeyOwners {
  current(): Member | undefined;
  readonly where: Tags;
  /** The error for a ring without members. */
  emptyError(): HearsayError;
}

export class OwnerRoute implements Route {
  /** The last owner that was chosen. Undefined if the ring was empty from the start. */
  owner: Member | undefined;
  readonly #parts: RouteParts;
  readonly #owners: KeyOwners;
  readonly #name: string;
  #retryMs = RETRY_MS_MIN;

  constructor(parts: RouteParts, owners: KeyOwners, name: string) {
    this.#parts = parts;
    this.#owners = owners;
    this.#name = name;
    this.owner = owners.current();
  }

  first(waitMs: number, signal?: AbortSignalLike): Promise<string> | undefined {
    const { history } = this.#parts;
    if (this.owner === undefined) {
      const leavers = [...history.left.values()].filter(({ tags }) =>
        hasTags(tags, this.#owners.where),
      );
      return this.#nextOwner(
        Math.min(waitMs, this.#restOf(START_MS, leavers.at(-1)?.atMs)),
        signal,
      );
    }
    if (history.failedMs.size === 0) return undefined;
    // Nobody knows if a call to a crashed owner ran, but the next call can wait for the verdict.
    const crashMs = this.#restOf(CRASH_MS, history.failedMs.get(this.owner.nodeId));
    return crashMs > 0 ? this.#nextOwner(Math.min(crashMs, waitMs / 2), signal) : undefined;
  }

  after(
    error: HearsayError,
    waitMs: number,
    signal?: AbortSignalLike,
  ): Promise<string> | undefined {
    const { history, node } = this.#parts;
    if (error.code === 'MEMBER_LEAVING') return this.#afterLeaver(waitMs, signal);
    if (error.code === 'MEMBER_UNREACHABLE')
      history.failedMs.setNewest(this.owner!.nodeId, node.platform.now());
    if (error.code !== 'NO_HANDLER' || !history.answered.has(this.#name)) return undefined;
    const isStarting = this.#restOf(START_MS, history.joinedMs.get(this.owner!.nodeId)) > 0;
    const retryMs = this.#retryMs;
    this.#retryMs = Math.min(2 * retryMs, RETRY_MS_MAX);
    return isStarting && waitMs > 2 * retryMs ? this.#nextOwner(retryMs, signal) : undefined;
  }

  handleAnswer(): void {
    const { answered } = this.#parts.history;
    if (!answered.has(this.#name)) answered.set(this.#name, true);
  }

  /** Asks the leaver again halfway, because a framework's slow shutdown lets it accept calls. */
  async #afterLeaver(waitMs: number, signal?: AbortSignalLike): Promise<string> {
    const { name, nodeId } = this.owner!;
    const endMs = this.#parts.node.platform.now() + waitMs;
    const asksAgain = waitMs > 2 * ASK_AGAIN_MS_MIN;
    if (asksAgain) await this.#untilMoved(waitMs / 2, signal);
    if (asksAgain && this.#owners.current()?.nodeId === nodeId) return name;
    const next = await this.#nextOwner(this.#restOf(0, endMs), signal);
    if (this.owner!.nodeId !== nodeId || signal?.aborted) return next;
    const text = `ring.send "${this.#name}": ${name} is still leaving, so no handler ran`;
    throw new HearsayError('MEMBER_LEAVING', `${text}: try again, or raise timeoutMs`);
  }

  /** Returns the owner as soon as the key has moved, or else after `waitMs`. */
  async #nextOwner(waitMs: number, signal?: AbortSignalLike): Promise<string> {
    if (waitMs > 0) await this.#untilMoved(waitMs, signal);
    if (signal?.aborted) return this.owner?.name ?? 'the ring';
    this.owner = this.#owners.current();
    if (this.owner === undefined) throw this.#owners.emptyError();
    return this.owner.name;
  }

  #untilMoved(waitMs: number, signal?: AbortSignalLike): Promise<void> {
    const { live, node } = this.#parts;
    const hasMoved = (): boolean =>
      (this.#owners.current() ?? this.owner)?.nodeId !== this.owner?.nodeId ||
      node.last?.phase !== 'running';
    return live.until(hasMoved, waitMs, signal);
  }

  /** What remains of a period that began at `sinceMs`. */
  #restOf(periodMs: number, sinceMs = -Infinity): number {
    return sinceMs + periodMs - this.#parts.node.platform.now();
  }
}

/** Time that a process may take to replace another one, or to register its handlers. */
const START_MS = 10_000;
/** A crashed process loses its keys within this time. */
const CRASH_MS = 1000;
const RETRY_MS_MIN = 50;
/** Each retry sends the payload again. */
const RETRY_MS_MAX = 400;
const ASK_AGAIN_MS_MIN = 2000;
/** More than a deploy replaces within `START_MS`, and than a program has message names. */
const ITEMS_MAX = 1024;
