/** Options that discovery chooses for a cluster that spans several machines. */
import { isIP } from 'node:net';
import { PORT_DEFAULT } from '../../cluster/options/join-cluster-options.ts';
import type { DiscoveryOptions } from '../../cluster/options/join-cluster-options.ts';
import { optionsSchema, seedSchema } from '../../cluster/options/options-schema.ts';
import { parseSeed } from '../../cluster/options/seed.ts';
import { definedOnly } from '../../core/defined-only.ts';
import { isLoopback, parseHostPort, UsageError } from '../../core/index.ts';
import { parseDuration, splitList } from '../../core/setting-text.ts';
import { isOwnIp, reachableIp } from '../net/interface-address.ts';
import { kubernetesNamespace } from './container.ts';
import type { NetworkPlan, Variables } from './plan.ts';

type Options = Omit<DiscoveryOptions, 'name' | 'oneMachine'>;

export interface NetworkOptions {
  readonly options: Options;
  /** True if the node takes any port while another process has that of `bind`. */
  readonly sharesPort: boolean;
}

/**
 * Completes the options of the call: first by variables that an agent reads too, then by choice.
 *
 * @throws UsageError NO_SECRET or BAD_OPTION
 */
export function networkOptions(
  plan: NetworkPlan,
  call: Options,
  variables: Variables,
): NetworkOptions {
  const { seeds } = plan;
  const wrong = seeds.find((seed) => !seedSchema.safeParse(seed).success);
  if (wrong !== undefined) {
    const advice = 'expected a DNS name or an address, such as app-peers or 10.0.0.4:7946';
    throw new UsageError('BAD_OPTION', `HEARSAY_JOIN: ${advice}, not ${wrong}`);
  }
  const given: Options = { ...optionsOfVariables(call, variables), ...definedOnly(call) };
  const hosts = seeds.map(parseSeed).filter((seed) => seed?.type === 'host');
  const isLocal =
    hosts.length > 0 &&
    hosts.length === seeds.length &&
    hosts.every(({ host }) => isLocalHost(host));
  const port = (hosts.find(({ host }) => isOwnIp(host)) ?? hosts[0])?.port ?? PORT_DEFAULT;
  const loopback = hosts.find(({ host }) => isIP(host) !== 0)?.host ?? '127.0.0.1';
  const bindIps = isLocal ? [loopback] : wildcards(plan.family);
  const ownIp = isLocal ? loopback : plan.ip;
  const choosesBind = given.bind === undefined;
  const options: Options = {
    ...definedOnly({ cluster: clusterName(seeds, variables) }),
    bind: bindIps.map((ip) => `${bracketed(ip)}:${port}`),
    advertise: choosesBind && ownIp !== undefined ? bracketed(ownIp) : undefined,
    ...given,
    seeds,
  };
  if (!isLocal) requireSecret(options, plan.why);
  // Siblings would all claim an advertised port.
  const advertisesPort = (parseHostPort(options.advertise ?? '', 0)?.port ?? 0) !== 0;
  return { options, sharesPort: choosesBind && !advertisesPort };
}

/** The option that each of these variables sets, and its range. */
const DURATIONS = {
  HEARSAY_JOIN_STALE: ['seedsStaleMs', 'up to 10min'],
  HEARSAY_START_ALONE_AFTER: ['startAloneAfterMs', '1ms to 24h'],
} as const;

/** @throws UsageError BAD_OPTION */
export function durationVariable(
  variables: Variables,
  name: keyof typeof DURATIONS,
): number | undefined {
  const text = variables[name]?.trim();
  if (!text) return undefined;
  const [option, range] = DURATIONS[name];
  const ms = parseDuration(text, 's');
  if (optionsSchema.shape[option].safeParse(ms ?? NaN).success) return ms;
  const advice = `expected a duration of ${range}, such as 30s, not ${text}`;
  throw new UsageError('BAD_OPTION', `${name}: ${advice}`);
}

function optionsOfVariables(call: Options, variables: Variables): Options {
  const read = (name: string): string | undefined => variables[name]?.trim() || undefined;
  const list = (name: string): string[] | undefined => {
    const text = read(name);
    return text === undefined ? undefined : splitList(text);
  };
  const keys = { secret: list('HEARSAY_SECRET'), secretFile: read('HEARSAY_SECRET_FILE') };
  const hasKeys = (call.secret ?? call.secretFile) !== undefined;
  if (!hasKeys && keys.secret !== undefined && keys.secretFile !== undefined) {
    const text = 'HEARSAY_SECRET: set this variable or HEARSAY_SECRET_FILE, not both';
    throw new UsageError('BAD_OPTION', text);
  }
  return definedOnly({
    ...(hasKeys ? {} : keys),
    cluster: read('HEARSAY_CLUSTER'),
    bind: list('HEARSAY_BIND'),
    advertise: read('HEARSAY_ADVERTISE'),
    dns: list('HEARSAY_DNS'),
    seedsStaleMs: durationVariable(variables, 'HEARSAY_JOIN_STALE'),
  });
}

function requireSecret({ bind, insecure, secret, secretFile }: Options, why: string): void {
  const isPrivate = [bind ?? []].flat().every((text) => isLocalHost(parseHostPort(text, 0)?.host));
  if ((secret ?? secretFile) !== undefined || insecure === true || isPrivate) return;
  throw new UsageError(
    'NO_SECRET',
    `${why}, so other machines can reach this node: run \`hearsay keygen\` once, and set ` +
      'HEARSAY_SECRET to its output on all processes',
  );
}

/**
 * Names the cluster after its DNS name, because addresses pass from one application to another, and
 * both may have the same secret. Undefined for a list of seeds, which changes with the machines.
 */
function clusterName(seeds: readonly string[], variables: Variables): string | undefined {
  if (seeds.length === 0) return 'default'; // The source of a function tells applications apart.
  const seed = seeds.length === 1 ? parseSeed(seeds[0] ?? '') : undefined;
  const text = seed?.type === 'host' ? seed.host : seed?.type === 'service' ? seed.name : '';
  if (text === '' || isIP(text) !== 0) return undefined;
  const name = text.toLowerCase().replace(/\.$/, '');
  if (!variables['KUBERNETES_SERVICE_HOST']) return name;
  // Staging and production differ only in their namespace. Each form of the name gives the same.
  const namespace = name.includes('.') ? undefined : kubernetesNamespace();
  return namespace === undefined ? name.replace(/\.svc(\..*)?$/, '') : `${name}.${namespace}`;
}

/** Listens in each IP family of this machine, because the name may not have an address yet. */
function wildcards(family: 4 | 6 | undefined): string[] {
  if (family !== undefined) return [family === 4 ? '0.0.0.0' : '::'];
  const usable = ['0.0.0.0', '::'].filter((ip) => !isLoopback(reachableIp(ip)));
  return usable.length === 0 ? ['0.0.0.0'] : usable;
}

function isLocalHost(host = ''): boolean {
  return host === 'localhost' || isLoopback(host);
}

function bracketed(ip: string): string {
  return isIP(ip) === 6 ? `[${ip}]` : ip;
}
