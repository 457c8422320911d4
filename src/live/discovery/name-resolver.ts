/** Resolves host names with the system's resolver or with given DNS servers. */
import type { SrvRecord } from 'node:dns';
import { lookup, Resolver } from 'node:dns/promises';
import { codeOf } from '../net/error-code.ts';
import { namesToTry, readResolvConf, RESOLV_CONF } from './search-domains.ts';

export interface NameResolver {
  /** Resolves to the addresses of a host. Rejects with a system error. */
  addresses(host: string, families: readonly (4 | 6)[]): Promise<readonly string[]>;
  /** Resolves to the targets of an SRV record. Rejects with a system error. */
  services(name: string): Promise<readonly { readonly host: string; readonly port: number }[]>;
}

const TIMEOUT_MS = 2000;
const TRIES = 2;

/**
 * @param servers `ip:port` of DNS servers, which are asked for each name exactly as given. Without
 *   any, the system's settings apply, including /etc/hosts and the search domains.
 */
export function createNameResolver(
  servers: readonly string[] = [],
  configFile = RESOLV_CONF,
): NameResolver {
  return {
    addresses: async (host, families) =>
      servers.length > 0
        ? resolveByServers(host, families, servers)
        : resolveBySystem(host, families),
    services: async (name) => {
      const records =
        servers.length > 0
          ? await openResolver(servers).resolveSrv(name)
          : await searchSrv(name, configFile);
      return records.map(({ name: host, port }) => ({ host, port }));
    },
  };
}

/**
 * Returns a resolver that gives only the first IP family in which a host has addresses. Otherwise a
 * process with both families would count twice.
 */
export function withOneFamily(names: NameResolver): NameResolver {
  const addresses: NameResolver['addresses'] = async (host, [family = 4, ...others]) => {
    try {
      return await names.addresses(host, [family]);
    } catch (error) {
      if (others.length === 0 || !isAbsent(error)) throw error;
      return addresses(host, others);
    }
  };
  return { ...names, addresses };
}

/** True if a name has no such record, false if its lookup has failed. */
export function isAbsent(error: unknown): boolean {
  return ['ENOTFOUND', 'ENODATA'].includes(codeOf(error));
}

async function resolveBySystem(host: string, families: readonly (4 | 6)[]): Promise<string[]> {
  const [only] = families;
  const family = families.length === 1 && only !== undefined ? only : 0;
  return (await lookup(host, { all: true, family })).map(({ address }) => address);
}

/**
 * Returns the first answer among the names to try. As in glibc, a failed query doesn't end the
 * search, but a timeout in one search domain skips the others, so that the waits don't add up.
 */
async function searchSrv(name: string, configFile: string): Promise<SrvRecord[]> {
  const resolver = openResolver([]);
  const errors: unknown[] = [];
  let hasTimedOut = false;
  for (const fullName of namesToTry(name, await readResolvConf(configFile), process.env)) {
    const isExpanded = fullName !== name;
    if (isExpanded && hasTimedOut) continue;
    try {
      return await resolver.resolveSrv(fullName);
    } catch (error) {
      errors.push(error);
      hasTimedOut ||= isExpanded && codeOf(error) === 'ETIMEOUT';
    }
  }
  // If a query failed, the record may still exist.
  throw errors.find((error) => !isAbsent(error)) ?? errors[0];
}

/** For one lookup, because a resolver reads the name servers of the system only once. */
function openResolver(servers: readonly string[]): Resolver {
  const resolver = new Resolver({ timeout: TIMEOUT_MS, tries: TRIES });
  if (servers.length > 0) resolver.setServers(servers);
  return resolver;
}

/**
 * Rejects only if the lookups of all IP families fail.
 *
 * @param servers without any, those of the system
 */
export async function resolveByServers(
  host: string,
  families: readonly (4 | 6)[],
  servers: readonly string[] = [],
): Promise<string[]> {
  const resolver = openResolver(servers);
  const answers = await Promise.allSettled(
    families.map(async (family) =>
      family === 4 ? resolver.resolve4(host) : resolver.resolve6(host),
    ),
  );
  const resolved = answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
  const failed = answers.find((answer) => answer.status === 'rejected');
  if (resolved.length === 0 && failed !== undefined) throw failed.reason;
  return resolved;
}
