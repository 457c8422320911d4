/** Instances that programs register through the API. Each lasts until its time to live runs out. */
import type { Cluster } from '../../cluster/cluster.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import { HearsayError, ReportLimit } from '../../core/index.ts';
import { printable } from '../../core/printable.ts';
import type { Offer } from '../../features/services/api/offers.ts';
import { OFFERS_MAX, SERVICE_PREFIX } from '../../features/services/instance.ts';
import { equalTags, type Tags } from '../../membership/members/member-info.ts';
import { checkRole } from '../../membership/trust/rights.ts';

/** Identifies an instance on this agent. */
export interface InstanceKey {
  readonly service: string;
  readonly port: number;
  /** Undefined for this member's own address. */
  readonly host: string | undefined;
}

interface Terms {
  readonly ttlMs: number;
  readonly tags: Tags;
  readonly weight: number;
}

interface Registration {
  readonly key: InstanceKey;
  readonly tags: Tags;
  readonly offer: Offer;
  readonly cancelExpiry: () => void;
}

export class RegisteredServices {
  readonly #cluster: Cluster;
  readonly #logger: Logger;
  /** By {@link idOf}, oldest first. */
  readonly #registrations = new Map<string, Registration>();
  readonly #expiryWarnings = new ReportLimit(WARNING_MS);
  #configured: readonly string[] = [];

  constructor(cluster: Cluster, logger: Logger) {
    this.#cluster = cluster;
    this.#logger = logger;
  }

  /**
   * Offers an instance, or renews it. Returns true if it's new.
   *
   * @throws HearsayError BAD_OPTION, DATA_FULL, NOT_PERMITTED or NOT_RUNNING
   */
  register(key: InstanceKey, { tags, ttlMs, weight }: Terms): boolean {
    const { host, port, service } = key;
    this.#checkAllowed(service);
    const known = this.#registrations.get(idOf(key));
    // Some languages write equal tags in a varying order, which would look like a change.
    if (known !== undefined && equalTags(known.tags, tags)) tags = known.tags;
    known?.offer.update({ tags, weight });
    const offer =
      known?.offer ?? this.#cluster.services.offer(service, { host, port, tags, weight });
    known?.cancelExpiry();
    const cancelExpiry = afterAwake(ttlMs, () => this.#expire(key, ttlMs));
    this.#registrations.set(idOf(key), { key, tags, offer, cancelExpiry });
    return known === undefined;
  }

  /**
   * Returns false if the instance isn't registered.
   *
   * @throws HearsayError NOT_PERMITTED or NOT_RUNNING
   */
  withdraw(key: InstanceKey): boolean {
    this.#checkAllowed(key.service);
    return this.#remove(key);
  }

  /**
   * Withdraws the registrations that are in the way of the configured services.
   *
   * @param configured the service name of each configured instance
   */
  makeRoomFor(configured: readonly string[]): void {
    this.#configured = configured;
    const keys = Array.from(this.#registrations.values(), ({ key }) => key);
    const colliding = keys.filter(({ service }) => configured.includes(service));
    const others = keys.filter(({ service }) => !configured.includes(service));
    const displaced = [...colliding, ...others.slice(OFFERS_MAX - configured.length)];
    for (const key of displaced) this.#remove(key);
    if (displaced.length === 0) return;
    const more = displaced.length > 1 ? ` and ${displaced.length - 1} more` : '';
    this.#logger.warn(`configured services have displaced ${nameOf(displaced[0]!)}${more}`);
  }

  #checkAllowed(service: string): void {
    const { identity, phase } = this.#cluster;
    if (phase === 'leaving' || phase === 'stopped')
      throw new HearsayError('NOT_RUNNING', 'this daemon is leaving, with all its services');
    // Before the join, an offer wouldn't check this yet.
    if (identity !== undefined) checkRole(identity.role, 'adapters', SERVICE_PREFIX + service);
    if (!this.#configured.includes(service)) return;
    throw new HearsayError(
      'NOT_PERMITTED',
      `the service ${JSON.stringify(service)} is defined in this daemon's config file: change it ` +
        'there, or use another name',
    );
  }

  #expire(key: InstanceKey, ttlMs: number): void {
    this.#remove(key);
    const level = this.#expiryWarnings.add(performance.now()) > 0 ? 'warn' : 'info';
    this.#logger[level](`${nameOf(key)} has expired, because it wasn't renewed for ${ttlMs} ms`);
  }

  #remove(key: InstanceKey): boolean {
    const known = this.#registrations.get(idOf(key));
    known?.cancelExpiry();
    known?.offer.withdraw();
    return this.#registrations.delete(idOf(key));
  }
}

/**
 * Waits a moment longer if this process was paused, because it couldn't read renewals meanwhile.
 * Returns a function that cancels the wait.
 */
function afterAwake(delayMs: number, run: () => void): () => void {
  const dueMs = performance.now() + delayMs;
  let timer = setTimeout(() => {
    if (performance.now() - dueMs < PAUSE_MS_MIN) run();
    else timer = setTimeout(run, CATCH_UP_MS).unref();
  }, delayMs).unref();
  return () => clearTimeout(timer);
}

function idOf({ host = '', port, service }: InstanceKey): string {
  return `${host} ${port} ${service}`;
}

function nameOf({ port, service }: InstanceKey): string {
  return printable(`the registration of ${JSON.stringify(service)} on port ${port}`);
}

/** A timer that is this late shows a pause. */
const PAUSE_MS_MIN = 100;
/** Time to read the requests that arrived during a pause. */
const CATCH_UP_MS = 1000;
/** A program that renews too slowly would otherwise fill the log. */
const WARNING_MS = 60_000;
