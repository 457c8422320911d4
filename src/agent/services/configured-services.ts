/** The option `services` of an agent. */
import { z } from 'zod';
import type { Cluster } from '../../cluster/cluster.ts';
import { parseOptions } from '../../cluster/options/options-schema.ts';
import {
  checkedTextSetting,
  durationSetting,
  groupSetting,
  numberSetting,
} from '../../cluster/options/setting-schema.ts';
import {
  requiredText,
  settingsObject,
  tagsSetting,
  textSetting,
} from '../../cluster/options/setting-schema.ts';
import { TIMEOUT_MS_MAX } from '../../core/arguments.ts';
import { CHECK_TIMEOUT_MS } from '../../features/services/api/health-check.ts';
import { parseHostPort, UsageError } from '../../core/index.ts';
import { checkOffer, type Offer, type OfferOptions } from '../../features/services/api/offers.ts';
import { SERVICE_PREFIX, type ServiceEntry } from '../../features/services/instance.ts';
import { checkRole } from '../../membership/trust/rights.ts';
import { CHECKS } from './checks.ts';
import type { RegisteredServices } from './registered-services.ts';

type CheckKind = keyof typeof CHECKS;

export interface ServiceConfig extends Omit<OfferOptions, 'check'> {
  readonly name: string;
  /** One of: a URL, `host:port`, or a shell command. */
  readonly check?: { readonly [K in CheckKind]?: string | undefined } | undefined;
}

const checkSchema = z.lazy(() =>
  settingsObject({
    http: checkedTextSetting(
      (text) => /^https?:\/\//i.test(text) && URL.canParse(text),
      'a URL such as http://127.0.0.1:8080/health',
    ),
    tcp: checkedTextSetting((text) => parseHostPort(text) !== undefined, 'host:port'),
    command: textSetting,
  }).refine(
    (check) => Object.values(check).filter(Boolean).length === 1,
    'set one of http, tcp, command',
  ),
);

/** `checkOffer` checks the ranges. */
export const servicesSetting = groupSetting(
  z.lazy(() =>
    z.array(
      settingsObject({
        name: requiredText('give the service a name'),
        port: numberSetting.pipe(z.number('specify the service port')),
        host: textSetting,
        tags: tagsSetting,
        weight: numberSetting,
        check: checkSchema.optional(),
        intervalMs: durationSetting(),
        timeoutMs: durationSetting(),
        failures: numberSetting,
        successes: numberSetting,
      }),
    ),
  ),
);

export class ConfiguredServices {
  readonly #cluster: Cluster;
  readonly #registered: RegisteredServices;
  /** By {@link keyOf}, so that a reload does not interrupt those that stay. */
  readonly #offers = new Map<string, Offer>();

  constructor(cluster: Cluster, registered: RegisteredServices) {
    this.#cluster = cluster;
    this.#registered = registered;
  }

  /**
   * Returns a function that replaces the services with these.
   *
   * @throws UsageError BAD_OPTION or NOT_PERMITTED
   */
  prepare(given: readonly ServiceConfig[] | undefined): () => void {
    const { services = [] } = parseOptions(settingsObject({ services: servicesSetting }), {
      services: given,
    });
    const checked: { service: string; entry: ServiceEntry }[] = [];
    const role = this.#cluster.identity?.role;
    for (const [index, config] of services.entries()) {
      const isNew = !this.#offers.has(keyOf(config));
      if (isNew && role !== undefined) checkRole(role, 'adapters', SERVICE_PREFIX + config.name);
      const { name, check: _check, ...options } = config;
      try {
        checked.push({ service: name, entry: checkOffer(name, options, checked) });
      } catch (error) {
        throw withPath(error as UsageError, index, config);
      }
    }
    return () => this.#replace(new Map(services.map((each) => [keyOf(each), each])));
  }

  #replace(next: ReadonlyMap<string, ServiceConfig>): void {
    this.#registered.makeRoomFor(Array.from(next.values(), ({ name }) => name));
    for (const [key, offer] of this.#offers) {
      if (next.has(key)) continue;
      offer.withdraw();
      this.#offers.delete(key);
    }
    for (const [key, config] of next) {
      const { tags = {}, weight = 1 } = config;
      this.#offers.get(key)?.update({ tags, weight });
      if (!this.#offers.has(key))
        this.#offers.set(key, this.#cluster.services.offer(config.name, optionsOf(config)));
    }
  }
}

/** Starts the message with a path such as `services.1.port`, which has a line in the file. */
function withPath({ message }: UsageError, index: number, config: ServiceConfig): UsageError {
  const text = message.replace('services: ', '').replace(`${JSON.stringify(config.name)}: `, '');
  const namesOption = Object.keys(config).some((option) => text.startsWith(`${option}: `));
  return new UsageError('BAD_OPTION', `services.${index}${namesOption ? '.' : ': '}${text}`);
}

function keyOf({ tags: _tags, weight: _weight, ...checked }: ServiceConfig): string {
  return JSON.stringify(checked);
}

function optionsOf({ name: _name, check = {}, ...options }: ServiceConfig): OfferOptions {
  const [kind, target] = Object.entries(check).find(([, text]) => text !== undefined) ?? [];
  if (target === undefined) return options;
  const { timeoutMs = CHECK_TIMEOUT_MS } = options;
  return {
    ...options,
    timeoutMs: kind === 'command' ? Math.min(timeoutMs + KILL_MS, TIMEOUT_MS_MAX) : timeoutMs,
    check: ({ signal }) => CHECKS[kind as CheckKind](target, signal, timeoutMs).then(() => true),
  };
}

/** A command is killed at its own timeout, and has this time to report its last output. */
const KILL_MS = 1000;
