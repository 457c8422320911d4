/** Reasons why a running node cannot do all of its work. */
import type { EventRouter, NodeEvent } from '../membership/api/node-handle.ts';
import { faultText } from '../membership/trust/trust.ts';
import { isDisabling } from '../membership/members/quality.ts';
import type { Logger } from './events/logger.ts';
import type { NodeInstance } from './node-instance.ts';
import type { Platform } from './platform.ts';
import type { HearsayEvent } from './protocol/features.ts';
import { TROUBLES, type Trouble, type TroubleCause } from './trouble-causes.ts';

export class Troubles {
  readonly #platform: Platform;
  readonly #logger: Logger;
  readonly #instance: () => NodeInstance | undefined;
  /** `cancel` stops the timer of a trouble that has no event for its end. */
  readonly #found = new Map<TroubleCause, { why: string; cancel: (() => void) | undefined }>();
  #lastLackMs = -Infinity;
  #unwatch: (() => void) | undefined;

  constructor(platform: Platform, logger: Logger, instance: () => NodeInstance | undefined) {
    this.#platform = platform;
    this.#logger = logger;
    this.#instance = instance;
  }

  listenTo(events: EventRouter<HearsayEvent | NodeEvent>): void {
    events.on('instance-opened', () => {
      this.#unwatch = this.#platform.watchCredentials?.((cause, why) => this.#set(cause, why));
    });
    events.on('instance-ended', () => {
      this.#unwatch?.();
      for (const { cancel } of this.#found.values()) cancel?.();
      this.#found.clear();
    });
    events.on('saving-blocked', ({ blocked, why }) => this.#set('disk', blocked ? why : undefined));
    events.on('streams-blocked', ({ blocked, direction }) => {
      const cause = `tcp-${direction}` as const;
      this.#set(cause, blocked ? TROUBLES[cause] : undefined);
    });
    events.on('stamp-refused', ({ own }) => {
      if (own) this.#set('clock', TROUBLES.clock, REPORTED_MS);
    });
    events.on('identity-refused', ({ by, fault }) => {
      if (by !== undefined) this.#set('refused', `${by}: ${faultText(fault)}`, REPORTED_MS);
    });
    events.on('stream-trouble', ({ reason }) => {
      if (reason === 'descriptors') this.#handleLackOfDescriptors();
    });
  }

  list(): Trouble[] {
    const found = [...this.#found].map(([cause, { why }]): Trouble => ({ cause, why }));
    const instance = this.#instance();
    const self = instance?.phase === 'running' ? instance.self : undefined;
    if (self !== undefined) found.push(...instance!.waits);
    const isSuspected = self?.quality === 'unsound' && self.trouble === undefined;
    return isSuspected ? [...found, { cause: 'suspected', why: TROUBLES.suspected }] : found;
  }

  get isDisabled(): boolean {
    return [...this.#found.keys()].some(isDisabling);
  }

  /** One report may be a burst, which moving the keys would only pass on to other members. */
  #handleLackOfDescriptors(): void {
    const now = this.#platform.now();
    if (now - this.#lastLackMs < LACK_MS) this.#set('descriptors', TROUBLES.descriptors, LACK_MS);
    this.#lastLackMs = now;
  }

  /** @param why undefined ends the trouble */
  #set(cause: TroubleCause, why: string | undefined, forMs?: number): void {
    const instance = this.#instance();
    if (instance?.phase !== 'running') return;
    const before = this.#found.get(cause);
    before?.cancel?.();
    const end = (): void => this.#set(cause, undefined);
    const cancel = forMs === undefined ? undefined : this.#platform.after(forMs, end);
    if (why === undefined) this.#found.delete(cause);
    else this.#found.set(cause, { why, cancel });
    // The events of the other causes have their own lines in the log.
    if (!isDisabling(cause) || (before === undefined) === (why === undefined)) return;
    if (why !== undefined) this.#logger.error(`this node cannot operate (${cause}): ${why}`);
    const first = [...this.#found.keys()].find(isDisabling);
    instance.command('trouble', (protocol, env) => protocol.setTrouble(env, first));
  }
}

/** Two of the reports that come once a minute while a fault lasts. */
const REPORTED_MS = 120_000;
/** Two of the reports that come every 15 s at the latest while no descriptor is free. */
const LACK_MS = 30_000;
