/**
 * Completes an answer that the resolver of the system may have cut.
 *
 * musl, the C library of Alpine, returns at most 48 addresses, and does not tell if there are more.
 * Locks need them all. So an answer of exactly that length is asked again from the name servers.
 */
import { UsageError } from '../../core/index.ts';
import type { NameResolver } from './name-resolver.ts';
import { readResolvConf, RESOLV_CONF, searchDomains } from './search-domains.ts';

/** @param askServers asks the name servers of the system, for exactly the given name */
export function withAllAddresses(
  names: NameResolver,
  askServers: NameResolver['addresses'],
  configFile = RESOLV_CONF,
): NameResolver {
  const addresses: NameResolver['addresses'] = async (host, families) => {
    const some = await names.addresses(host, families);
    if (some.length !== MUSL_ADDRESSES_MAX) return some;
    const complete = async (name: string): Promise<string[]> => {
      const all = await askServers(name, families);
      // The system does not tell which search domain it has used, but its addresses do.
      const shared = some.filter((address) => all.includes(address));
      if (shared.length <= some.length / 2)
        throw new Error(`${name} resolves to different addresses`);
      return [...new Set([...some, ...all])];
    };
    const domains = searchDomains(await readResolvConf(configFile));
    const fullNames = [host, ...domains.map((domain) => `${host}.${domain}`)];
    return Promise.any(fullNames.map(complete)).catch((cause: unknown) => {
      throw new UsageError('SEEDS_FAILED', CUT_TEXT, { cause });
    });
  };
  return { ...names, addresses };
}

const MUSL_ADDRESSES_MAX = 48;
const CUT_TEXT =
  `the system resolver returned ${MUSL_ADDRESSES_MAX} addresses, the point at which Alpine ` +
  'truncates answers, and no name server confirmed them (set HEARSAY_DNS, and use the fully ' +
  'qualified name)';
