/** Refuses requests of other websites, also those with a name that leads to this machine. */
import { isIP } from 'node:net';
import { parseHostPort } from '../../core/index.ts';

/**
 * Returns why the `Host` of a request is refused; undefined if it is allowed.
 *
 * A website can point its own name to a local address (DNS rebinding). An IP address is no such
 * name.
 *
 * @param names further host names of this agent, for example of a proxy
 */
export function foreignHost({ headers }: Request, names: readonly string[]): string | undefined {
  const host = headers.get('host') ?? '';
  const name = hostName(host);
  if (name === 'localhost' || isIP(name) !== 0 || names.includes(name)) return undefined;
  return `the host "${host}" is not allowed: use the IP address, or add the name to --http-host`;
}

/** The same for the website that has sent a request through a browser. */
export function foreignOrigin({ headers }: Request, names: readonly string[]): string | undefined {
  const host = headers.get('host') ?? '';
  const origin = headers.get('origin');
  const from = origin?.replace(/^https?:\/\//, '') ?? '';
  const isOwn = origin !== null && (from === host || names.includes(hostName(from)));
  const site = headers.get('sec-fetch-site') ?? 'none';
  if (isOwn || (origin === null && ['same-origin', 'none'].includes(site))) return undefined;
  return 'requests of other websites are not allowed';
}

/** Returns the host in lower case, without port and brackets. */
function hostName(host: string): string {
  return parseHostPort(host, 0)?.host.toLowerCase() ?? '';
}
