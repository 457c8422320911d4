/**
 * Decides when `ring.send` waits for another owner. It only repeats a call that certainly didn't
 * run, and only waits if there is a sign that a process is starting or stopping. So a misspelled
 * name or tag still fails immediately.
 */
import { HearsayError } from '../../../core/index.ts';
import type { LiveMembers } from '../../../membership/api/live-members.ts';
import type { Member } from '../../../membership/api/member.ts';
import type { NodeHandle } from '../../../membership/api/node-handle.ts';
import { hasTags, type Tags } from '../../../membership/members/member-info.ts';
import { START_MS, type OwnerHistory } from '../../kit/owner-history.ts';
import type { Route, RoutedCall } from '../../kit/route.ts';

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
  #call!: RoutedCall;
  #retryMs = RETRY_MS_MIN;

  constructor(parts: RouteParts, owners: KeyOwners, name: string) {
    this.#parts = parts;
    this.#owners = owners;
    this.#name = name;
    this.owner = owners.current();
  }

  first(call: RoutedCall): Promise<string> | undefined {
    this.#call = call;
    const { history } = this.#parts;
    if (this.owner === undefined) {
      const leavers = [...history.gone.values()].filter(
        ({ hasLeft, tags }) => hasLeft && hasTags(tags, this.#owners.where),
      );
      return this.#nextOwner(Math.min(this.#leftMs, this.#restOf(START_MS, leavers.at(-1)?.atMs)));
    }
    if (history.failedMs.size === 0) return undefined;
    // Nobody knows if a call to a crashed owner ran, but the next call can wait for the verdict.
    const crashMs = this.#restOf(CRASH_MS, history.failedMs.get(this.owner.nodeId));
    return crashMs > 0 ? this.#nextOwner(Math.min(crashMs, this.#leftMs / 2)) : undefined;
  }

  after(error: HearsayError): Promise<string> | undefined {
    const { history, node } = this.#parts;
    if (error.code === 'MEMBER_LEAVING') return this.#afterLeaver();
    if (error.code === 'MEMBER_UNREACHABLE')
      history.failedMs.setNewest(this.owner!.nodeId, node.platform.now());
    if (error.code !== 'NO_HANDLER' || !history.answered.has(this.#name)) return undefined;
    const isStarting = this.#restOf(START_MS, history.joinedMs.get(this.owner!.nodeId)) > 0;
    const retryMs = this.#retryMs;
    this.#retryMs = Math.min(2 * retryMs, RETRY_MS_MAX);
    return isStarting && this.#leftMs > 2 * retryMs ? this.#nextOwner(retryMs) : undefined;
  }

  handleAnswer(): void {
    const { answered } = this.#parts.history;
    if (!answered.has(this.#name)) answered.set(this.#name, true);
  }

  /** Asks the leaver again halfway, because a framework's slow shutdown lets it accept calls. */
  async #afterLeaver(): Promise<string> {
    const { name, nodeId } = this.owner!;
    const asksAgain = this.#leftMs > 2 * ASK_AGAIN_MS_MIN;
    if (asksAgain) await this.#untilMoved(this.#leftMs / 2);
    if (asksAgain && this.#owners.current()?.nodeId === nodeId) return name;
    const next = await this.#nextOwner(this.#leftMs);
    if (this.owner!.nodeId !== nodeId || this.#call.signal?.aborted) return next;
    const text = `ring.send "${this.#name}": ${name} is still leaving, so no handler ran`;
    throw new HearsayError('MEMBER_LEAVING', `${text}: try again, or raise timeoutMs`);
  }

  /** Returns the owner as soon as the key has moved, or else after `waitMs`. */
  async #nextOwner(waitMs: number): Promise<string> {
    if (waitMs > 0) await this.#untilMoved(waitMs);
    if (this.#call.signal?.aborted) return this.owner?.name ?? '';
    this.owner = this.#owners.current();
    if (this.owner === undefined) throw this.#owners.emptyError();
    return this.owner.name;
  }

  #untilMoved(waitMs: number): Promise<void> {
    const { live, node } = this.#parts;
    const hasMoved = (): boolean =>
      (this.#owners.current() ?? this.owner)?.nodeId !== this.owner?.nodeId ||
      node.last?.phase !== 'running';
    return live.until(hasMoved, waitMs, this.#call.signal);
  }

  get #leftMs(): number {
    return this.#restOf(0, this.#call.deadlineMs);
  }

  /** What remains of a period that began at `sinceMs`. */
  #restOf(periodMs: number, sinceMs = -Infinity): number {
    return sinceMs + periodMs - this.#parts.node.platform.now();
  }
}

/** A crashed process loses its keys within this time. */
const CRASH_MS = 1000;
const RETRY_MS_MIN = 50;
/** Each retry sends the payload again. */
const RETRY_MS_MAX = 400;
const ASK_AGAIN_MS_MIN = 2000;
