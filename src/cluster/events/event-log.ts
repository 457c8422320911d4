import { ReportLimit } from '../../core/index.ts';
import type { LogMethod } from '../../core/logger.ts';
import type { ClusterEvent, ClusterEventOf } from './events.ts';
import { eventText, logEvent, type LocalNode } from './log-event.ts';
import type { Logger } from './logger.ts';
import type { Warnings } from './warnings.ts';

export interface EventLogNode extends LocalNode {
  readonly now: () => number;
  /** False if this node has another member, or discovery lists no other process. */
  readonly expectsOthers: () => boolean;
}

/** Logs the events of one node. Chooses the level of those that only sometimes show a problem. */
export class EventLog {
  readonly #logger: Logger;
  readonly #warnings: Warnings;
  readonly #local: EventLogNode;
  readonly #refusals = new ReportLimit(REFUSAL_LOG_MS);
  readonly #rejections = new ReportLimit(REJECTION_LOG_MS);
  /** The last event that can leave this node alone. */
  #aloneBy: ClusterEvent['type'] | undefined;

  constructor(logger: Logger, warnings: Warnings, local: EventLogNode) {
    this.#logger = logger;
    this.#warnings = warnings;
    this.#local = local;
  }

  add(event: ClusterEvent): void {
    const { type } = event;
    if (LEAVES_ALONE.has(type)) this.#aloneBy = type;
    if (type === 'member-joined' || type === 'member-rejoined') this.#warnings.withdraw('isolated');
    if (type === 'isolated') return this.#addIsolation(event);
    if (type === 'rejected') return this.#log(event, this.#levelOfRejection(event));
    if (type === 'packets-blocked') return this.#addBlock(event, type);
    if (type === 'streams-blocked') return this.#addBlock(event, `${type} ${event.direction}`);
    if (type === 'value-refused') {
      if (this.#refusals.add(this.#local.now()) === 0) return;
      this.#warnings.showUnlogged(type, eventText(event));
    }
    const isTimeout = type === 'member-unsound' && event.member.trouble === undefined;
    this.#log(event, isTimeout ? this.#warnings.levelOfTimeout() : undefined);
  }

  /** The first process of a cluster is alone for a while, and the last one after a scale-down. */
  #addIsolation(event: ClusterEvent): void {
    if (this.#aloneBy === 'member-failed') return this.#log(event);
    this.#log(event, 'info');
    if (this.#aloneBy !== 'joined') return;
    this.#warnings.hold('isolated', ALONE_MS, () => {
      if (this.#local.expectsOthers()) this.#log(event);
    });
  }

  #addBlock(event: ClusterEventOf<'packets-blocked' | 'streams-blocked'>, cause: string): void {
    if (event.blocked) this.#warnings.hold(cause, BLOCKED_MS, () => this.#log(event));
    else if (!this.#warnings.withdraw(cause)) this.#log(event);
  }

  #levelOfRejection({ reason, source }: ClusterEventOf<'rejected'>): LogMethod {
    if (reason === 'cut') return 'info'; // Any process can end in the middle of a frame.
    if (TIMEOUT_REASONS.has(reason) && this.#warnings.levelOfTimeout() === 'info') return 'info';
    const cause = `${reason} ${source.replace(/:\d+$/, '')}`;
    return this.#rejections.add(this.#local.now(), cause) > 0 ? 'warn' : 'debug';
  }

  #log(event: ClusterEvent, level?: LogMethod): void {
    logEvent(this.#logger, event, this.#local, level);
  }
}

const LEAVES_ALONE: ReadonlySet<string> = new Set([
  'joined',
  'member-failed',
  'member-left',
  'member-evicted',
]);
/** Reasons for rejected input that a slow reader causes, too. */
const TIMEOUT_REASONS: ReadonlySet<string> = new Set(['late', 'stalled', 'unknown', 'unopened']);
/** A member that is busy or ends looks like a firewall for some seconds. */
const BLOCKED_MS = 10_000;
/** Time in which processes that start together find each other. */
const ALONE_MS = 30_000;
/** Minimum time between two lines about values without room, because thousands can come at once. */
const REFUSAL_LOG_MS = 10_000;
/** Minimum time between two warnings with one reason and IP. The sender may be a stranger. */
const REJECTION_LOG_MS = 3_600_000;
