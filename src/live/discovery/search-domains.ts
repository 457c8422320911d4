/**
 * Applies the search domains of resolv.conf(5) to a DNS query. The system's resolver does this for
 * host names, but Node.js sends other queries with the name exactly as given.
 */
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';

export const RESOLV_CONF = '/etc/resolv.conf';

/** Returns an empty string if the file is missing, as on Windows, or can't be read. */
export async function readResolvConf(path: string): Promise<string> {
  return readFile(path, 'utf8').catch(() => '');
}

/** The last such line counts, or else the domain of the host name, as resolv.conf(5) says. */
export function searchDomains(config: string, host = hostname()): string[] {
  const last = [...config.matchAll(/^(?:search|domain)[ \t]+([^#;\n]*)/gm)].at(-1);
  const domains = last?.[1] ?? /\.(.+)/.exec(host)?.[1];
  return domains?.match(/\S+/g) ?? [];
}

/** Returns the names to query, in order. A name with at least `ndots` dots is tried as is first. */
export function namesToTry(
  name: string,
  config: string,
  env: NodeJS.ProcessEnv,
  host?: string,
): string[] {
  if (name.endsWith('.')) return [name];
  const domains = (env['LOCALDOMAIN']?.split(/\s+/) ?? searchDomains(config, host))
    .map((domain) => domain.replaceAll(/^\.|\.$/g, ''))
    .filter((domain) => domain !== '');
  const expanded = [...new Set(domains)].map((domain) => `${name}.${domain}`);
  const dots = name.split('.').length - 1;
  return dots >= ndotsOf(config, env) ? [name, ...expanded] : [...expanded, name];
}

function ndotsOf(config: string, env: NodeJS.ProcessEnv): number {
  const options = [...(config.match(/^options[ \t][^#;\n]*/gm) ?? []), env['RES_OPTIONS'] ?? ''];
  const last = [...options.join(' ').matchAll(/\bndots:(\d+)/g)].at(-1);
  return Math.min(Number(last?.[1] ?? NDOTS_DEFAULT), NDOTS_MAX);
}

/** Numbers of dots, both from resolv.conf(5). */
const NDOTS_DEFAULT = 1;
const NDOTS_MAX = 15;
