/** Resolves seeds to addresses: host names, DNS SRV records and files. */
import { isIP } from 'node:net';
import type { ResolvedSeeds, UnresolvedSeed } from '../../cluster/platform.ts';
import { BoundedMap, UsageError } from '../../core/index.ts';
import { type Address, familyOf, formatAddress, streamed } from '../../core/index.ts';
import { isAbsent, type NameResolver } from './name-resolver.ts';
import { parseSeed, type Seed } from '../../cluster/options/seed.ts';
import { splitList } from '../../core/setting-text.ts';
import { loadTextFile, withoutComments } from '../files/text-file.ts';

/** Called with a part of the addresses as soon as it is known. */
export type OnFound = (addresses: readonly Address[]) => void;

/** Resolves seeds and keeps their last known addresses. */
export class Seeds {
  readonly #options: SeedsOptions;
  readonly #lastKnown = new BoundedMap<string, readonly Address[]>(SEEDS_MAX);

  constructor(options: SeedsOptions) {
    this.#options = options;
  }

  /** Resolves all seeds in parallel. If one fails, its last known addresses are used. */
  async resolve(seeds: readonly string[], onFound?: OnFound): Promise<ResolvedSeeds> {
    const unresolved: UnresolvedSeed[] = [];
    const addresses = new Set<Address>();
    await Promise.all(
      seeds.map(async (seed) => {
        const { why, hasFailed } = await this.resolveOne(seed, onFound);
        for (const address of this.lastKnown([seed])) addresses.add(address);
        if (why !== undefined) unresolved.push({ seed, why, ...(hasFailed && { hasFailed }) });
      }),
    );
    return { addresses: [...addresses], unresolved };
  }

  /** Never rejects. */
  async resolveOne(seed: string, onFound: OnFound = () => {}): Promise<ResolvedSeed> {
    const result = await resolveSeed(seed, this.#options, onFound);
    if (result.addresses.length > 0) this.#lastKnown.setNewest(seed, result.addresses);
    return result;
  }

  /** Returns the addresses of the last successful lookups. */
  lastKnown(seeds: readonly string[]): Address[] {
    return [...new Set(seeds.flatMap((seed) => this.#lastKnown.get(seed) ?? []))];
  }
}

/** A function returns new addresses after each deploy. Far more than one list has. */
const SEEDS_MAX = 32_768;

export interface SeedsOptions {
  readonly names: NameResolver;
  /** IP families of this node's sockets. Other addresses are ignored. */
  readonly families: readonly (4 | 6)[];
  /** True if an SRV record fails when one of its hosts does. */
  readonly isStrict?: boolean;
}

/** `why` is set if the seed has no address or only a part of them. */
export interface ResolvedSeed {
  readonly addresses: readonly Address[];
  readonly why?: string | undefined;
  /** True if a lookup got no answer. */
  readonly hasFailed?: boolean;
}

async function resolveSeed(
  text: string,
  options: SeedsOptions,
  onFound: OnFound,
): Promise<ResolvedSeed> {
  const seed = parseSeed(text);
  if (seed === undefined) return { addresses: [], why: 'is not in host:port format' };
  try {
    if (seed.type === 'file') return await resolveFile(seed.path, options, onFound);
    const addresses = await resolve(seed, options, onFound);
    if (addresses.length > 0) return { addresses };
    return { addresses, why: (await otherFamilyText(seed, options)) ?? noAddressText(options) };
  } catch (error) {
    const lacksAddress = error instanceof SrvError ? error.lacksAddress : isAbsent(error);
    const why =
      seed.type !== 'file' && lacksAddress ? await otherFamilyText(seed, options) : undefined;
    return { addresses: [], why: why ?? failureText(error), ...(isSilence(error) && FAILED) };
  }
}

/** Explains why an SRV seed has no address. The message follows the seed in a sentence. */
class SrvError extends Error {
  /** True if a target has no address in the IP families that were looked up. */
  get lacksAddress(): boolean {
    return this.cause !== undefined && isAbsent(this.cause);
  }
}

const FAILED = { hasFailed: true };

/** True for a timeout or a server's failure, after which the name may still have addresses. */
function isSilence(error: unknown): boolean {
  if (error instanceof SrvError) return error.cause !== undefined && isSilence(error.cause);
  return !(error instanceof UsageError) && !isAbsent(error);
}

function failureText(error: unknown): string {
  if (error instanceof SrvError) return error.message;
  if (error instanceof UsageError) return `is not usable: ${error.message}`;
  return `cannot be resolved (${(error as NodeJS.ErrnoException).code ?? String(error)})`;
}

/** Explains a seed that has addresses only of the IP family for which this node has no socket. */
async function otherFamilyText(
  seed: Exclude<Seed, { type: 'file' }>,
  { families, names }: SeedsOptions,
): Promise<string | undefined> {
  const other = families.includes(4) ? 6 : 4;
  if (families.includes(other)) return undefined;
  const found = await resolve(seed, { names, families: [other] }, () => {}).catch(() => []);
  if (found.length === 0) return undefined;
  return `has only IPv${other} addresses, but \`bind\` has no IPv${other} address`;
}

function noAddressText({ families }: SeedsOptions): string {
  return `has no ${families.map((family) => `IPv${family}`).join(' or ')} address`;
}

async function resolve(
  seed: Exclude<Seed, { type: 'file' }>,
  options: SeedsOptions,
  onFound: OnFound,
): Promise<Address[]> {
  if (seed.type === 'service') return resolveService(seed.name, options, onFound);
  const places = await placesOf(seed.host, seed.port, options);
  const addresses = seed.isStreamed ? places.map(streamed) : places;
  onFound(addresses);
  return addresses;
}

async function resolveService(
  name: string,
  options: SeedsOptions,
  onFound: OnFound,
): Promise<Address[]> {
  const all = await Promise.allSettled(
    (await usableTargets(name, options)).map(async ({ host, port }) => {
      // A target is an absolute name (RFC 2782), so no search domain applies.
      const absolute = isIP(host) === 0 ? host.replace(/\.?$/, '.') : host;
      const places = await placesOf(absolute, port, options).catch((error: unknown) => {
        const problem = isAbsent(error) ? noAddressText(options) : failureText(error);
        throw new SrvError(`points to ${host}, which ${problem}`, { cause: error });
      });
      onFound(places);
      return places;
    }),
  );
  const resolved = all.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  const failed = all.find((result) => result.status === 'rejected');
  if (failed !== undefined && (resolved.length === 0 || options.isStrict)) throw failed.reason;
  return resolved;
}

/** Skips records that no process can listen at, and rejects if there are no others. */
async function usableTargets(
  name: string,
  { names }: SeedsOptions,
): ReturnType<NameResolver['services']> {
  const records = await names.services(name).catch((error: unknown) => {
    throw isAbsent(error)
      ? new SrvError(`${failureText(error)}: there is no such SRV record`)
      : error;
  });
  // Node.js returns the target "." as an empty string.
  const named = records.filter(({ host }) => host !== '' && host !== '.');
  const usable = named.filter(({ port }) => port !== 0);
  if (usable.length > 0 || records.length === 0) return usable;
  throw new SrvError(
    named[0] === undefined
      ? 'has the target ".", which means that the service is not available' // RFC 2782.
      : `points to ${named[0].host} with port 0, instead of the port that it listens on`,
  );
}

async function placesOf(
  host: string,
  port: number,
  { families, names }: SeedsOptions,
): Promise<Address[]> {
  const ips = isIP(host) === 0 ? await names.addresses(host, families) : [host];
  return ips
    .flatMap((ip) => formatAddress(ip, port) ?? [])
    .filter((address) => families.includes(familyOf(address)));
}

/** Reads a file with one seed in each line. Ignores references to other files. */
async function resolveFile(
  path: string,
  options: SeedsOptions,
  onFound: OnFound,
): Promise<ResolvedSeed> {
  const lines = withoutComments(await loadTextFile(path))
    .flatMap(splitList)
    .filter((line) => parseSeed(line)?.type !== 'file');
  const { addresses, unresolved } = await new Seeds(options).resolve(lines, onFound);
  const parts = unresolved.map(({ seed, why }) => `${seed} ${why}`);
  if (lines.length === 0) parts.push('contains no seeds');
  return {
    addresses,
    why: parts.length === 0 ? undefined : parts.join(', '),
    ...(unresolved.some(({ hasFailed }) => hasFailed) && FAILED),
  };
}
