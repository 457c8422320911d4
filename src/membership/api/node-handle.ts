/** The local node, as the classes of the API see it. It outlasts the instances of the node. */
import { withStackOf, type HostEvent } from '../../core/index.ts';
import type { TextLogger } from '../../core/logger.ts';
import type { IdentityEvent, MembershipEvent } from '../contract/events.ts';
import type { CallCounts, Tracing } from './diagnostics.ts';
import type { Member } from './member.ts';

export interface NodeHandle {
  readonly name: string;
  /** True with the option `guest`. Such a node runs no singleton and no job. */
  readonly isGuest?: boolean;
  readonly logger: TextLogger;
  /** As the program sees it: `leaving` also while the instance is draining. */
  readonly phase: 'joining' | 'running' | 'leaving' | 'stopped';
  /** True if the node has joined, and is running or draining. */
  readonly isUsable: boolean;
  /** The running instance, or else the last one. Undefined before the first `join`. */
  readonly last: InstanceHandle | undefined;
  /** Events of the protocol and the host, of all instances. */
  readonly events: Pick<EventRouter<NodeEvent>, 'on'>;
  /** `call` runs a listener of the program, and reports its error or rejection. */
  readonly listeners: {
    call<A extends unknown[]>(type: string, listener: (...args: A) => unknown, ...args: A): void;
    readonly errors: { add(type: string, listener: object, error: unknown): void };
  };
  readonly platform: {
    /** Calls `callback` after a delay. Returns a function that cancels this. */
    after(delayMs: number, callback: () => void): () => void;
    now(): number;
    wallMs?(): number;
    readonly tracing?: Tracing;
    yieldIfBusy?(): Promise<void> | undefined;
    afterMicrotasks?(callback: () => void): void;
    keepContext?(): <R>(run: () => R) => R;
    readonly syncDisk?: (() => Promise<void>) | undefined;
    readonly isBuild?: boolean;
    flushDisk?(): Promise<void> | undefined;
  };
  readonly calls: CallCounts;
  readonly wrapPromise: WrapPromise;
  /** For work that a call only starts: it must not see the request or the lock of that caller. */
  readonly detach: Detach;
  /**
   * Calls `listener` with every event that the program gets. Returns a function that removes it.
   *
   * @param skipsQueued true to skip events that have happened but are not delivered yet
   * @throws HearsayError NOT_RUNNING
   */
  listenToAll(what: string, listener: (event: Typed) => void, skipsQueued?: boolean): () => void;
  /** Logs a warning. Without a logger, the process shows it. */
  warn(text: string): void;
  /** Warns once about a call that is valid, but probably a mistake. */
  warnOfUse(text: string): void;
}

export interface InstanceHandle {
  readonly phase: 'running' | 'leaving' | 'stopped';
  /** True while a leave waits for message handlers. The instance is still `running` for them. */
  readonly isDraining: boolean;
  readonly self: Member;
  allMembers(onlyLive?: boolean): Iterable<Member>;
  member(name: string): Member | undefined;
}

export type NodeEvent =
  | MembershipEvent
  | IdentityEvent
  | HostEvent
  /** Comes before the first event of a new instance. */
  | { readonly type: 'instance-opened' }
  /** The instance has left, failed or given up its join. */
  | { readonly type: 'instance-ended' };

/** All events with the field `member`. */
export const MEMBER_EVENTS = [
  'member-joined',
  'member-rejoined',
  'member-suspected',
  'member-refuted',
  'member-failed',
  'member-left',
  'member-evicted',
  'member-updated',
  'member-unsound',
  'member-sound',
] as const;

interface Typed {
  readonly type: string;
}

/** Passes each event only to those that have asked for its type. */
export class EventRouter<E extends Typed> {
  readonly #byType = new Map<string, readonly ((event: never) => void)[]>();

  /** Returns a function that removes the listener. */
  on<T extends E['type']>(
    types: T | readonly T[],
    listener: (event: E & { readonly type: T }) => void,
  ): () => void {
    const list: readonly string[] = typeof types === 'string' ? [types] : types;
    for (const type of list) this.#byType.set(type, [...(this.#byType.get(type) ?? []), listener]);
    return () => {
      for (const type of list) {
        this.#byType.set(
          type,
          this.#byType.get(type)!.filter((other) => other !== listener),
        );
      }
    };
  }

  readonly dispatch = (event: E): void => {
    for (const listener of this.#byType.get(event.type) ?? []) listener(event as never);
  };
}

/** Converts a promise of this library into the one that the program gets. */
export type WrapPromise = <T>(promise: Promise<T>) => Promise<T>;

/** Calls `run` outside the async context (`AsyncLocalStorage`) of the caller. */
export type Detach = <R>(run: () => R) => R;

/** The subset of the standard AbortSignal that hearsay uses. */
export interface AbortSignalLike {
  readonly aborted: boolean;
  readonly reason?: unknown;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

/** The platform's AbortSignal type, so that you can pass the signal to `fetch`. */
export type Signal = typeof globalThis extends { AbortSignal: { prototype: infer Own } }
  ? Own
  : AbortSignalLike;

declare const AbortController: new () => { readonly signal: Signal; abort(reason: unknown): void };

/** Node.js and browsers have the class, but this folder compiles without their types. */
export function createAbortController(): InstanceType<typeof AbortController> {
  return new AbortController();
}

/** Binds a function of the program to the stores that the present caller sees. */
export function withContext<A>(
  { platform }: NodeHandle,
  run: (argument: A) => unknown,
): typeof run {
  const inContext = platform.keepContext?.();
  return inContext === undefined ? run : (argument) => inContext(() => run(argument));
}

/** True once a leaving node has told the others, who then no longer count on it. */
export function hasLeft({ last }: NodeHandle): boolean {
  return last?.phase !== 'running' && last?.self.status === 'left';
}

/** Records a write that waits for no confirmation, so that an exit right after it can warn. */
export function noteUnconfirmedWrite({ calls, platform }: NodeHandle): void {
  calls.lastWriteMs = platform.now();
}

/** Rejects like `promise`, with the stack of this call. */
export function withCaller<T>(promise: Promise<T>): Promise<T> {
  const site = new Error();
  return promise.catch((error: unknown) => {
    throw withStackOf(site, error);
  });
}
