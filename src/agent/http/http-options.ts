import { readOption } from '../../live/files/text-file.ts';
import { UsageError, isLoopback } from '../../core/index.ts';
import { parseListenAddress, type ListenAddress } from '../options/listen-address.ts';
import { Tokens } from './tokens.ts';
import { userToken, type Credential } from '../../live/user-credentials.ts';
import { contentOf } from '../../live/identity/pem-file.ts';

/** Options of an agent for its HTTP API. */
export interface HttpOptions {
  /**
   * Address of the HTTP API and the dashboard, for example `127.0.0.1:8080`, or only a port. Port 0
   * picks a free port. Default: none.
   */
  readonly http?: string | undefined;
  /** Further host names of this agent, for example of a proxy. */
  readonly httpHosts?: readonly string[] | undefined;
  /**
   * Roles and their bearer tokens: `read:…`, `write:…` or `admin:…`. Default: the user's generated
   * admin token. With `insecure`, none is needed.
   */
  readonly httpTokens?: readonly string[] | undefined;
  /** The TLS certificate and its key, as PEM files or text. */
  readonly httpCert?: string | undefined;
  readonly httpKey?: string | undefined;
  /** Lets HTTP clients simulate network faults at this node. */
  readonly allowImpairments?: boolean | undefined;
}

export interface ServerSettings extends ListenAddress {
  readonly hosts: readonly string[];
  /** Undefined without TLS. */
  readonly tls?: { readonly cert: string; readonly key: string } | undefined;
}

/** Checked options of the HTTP API. */
export interface HttpSettings extends ServerSettings {
  readonly tokens: Tokens;
  /** Undefined with `httpTokens` or `insecure`. */
  readonly generatedToken: Credential | undefined;
  readonly mayImpair: boolean;
}

/**
 * Returns undefined without the option `http`.
 *
 * @throws HearsayError BAD_OPTION, NOT_LOOPBACK or FOLDER_UNUSABLE
 */
export function httpSettings(
  options: HttpOptions & { readonly insecure?: boolean | undefined },
): HttpSettings | undefined {
  const { http, httpCert, httpHosts = [], httpKey, httpTokens, insecure } = options;
  if (http === undefined) {
    checkUnused(options);
    return undefined;
  }
  const address = parseListenAddress('http', http, 8080);
  const given = new Tokens(httpTokens ?? []);
  if (httpTokens !== undefined && given.size === 0) {
    throw new UsageError(
      'BAD_OPTION',
      'httpTokens: the list is empty: add a token or omit the option',
    );
  }
  if ((httpCert === undefined) !== (httpKey === undefined)) {
    throw new UsageError(
      'BAD_OPTION',
      'httpCert: set both the certificate and `httpKey`, or neither',
    );
  }
  const tls =
    httpCert === undefined || httpKey === undefined
      ? undefined
      : {
          cert: readOption('httpCert', httpCert, contentOf),
          key: readOption('httpKey', httpKey, contentOf),
        };
  if (tls === undefined && insecure !== true && !isLoopback(address.host)) {
    throw new UsageError(
      'NOT_LOOPBACK',
      `http: other machines can reach ${address.host}: set \`httpCert\` and \`httpKey\`, ` +
        'use 127.0.0.1, or set `insecure` if you trust the whole network',
    );
  }
  const generatedToken = given.size > 0 || insecure === true ? undefined : userToken();
  const tokens = generatedToken ? new Tokens([`admin:${generatedToken.text}`]) : given;
  const hosts = httpHosts.map((host) => host.toLowerCase());
  const mayImpair = options.allowImpairments === true;
  return { ...address, hosts, tokens, generatedToken, tls, mayImpair };
}

/** @throws UsageError BAD_OPTION if an option has no effect without `http` */
function checkUnused(options: HttpOptions): void {
  const names = ['httpHosts', 'httpTokens', 'httpCert', 'httpKey', 'allowImpairments'] as const;
  const unused = names.find((name) => options[name] !== undefined && options[name] !== false);
  if (unused === undefined) return;
  const text = 'has no effect without an HTTP API: set `http`, or remove this option';
  throw new UsageError('BAD_OPTION', `${unused}: ${text}`);
}

/** Returns a warning if other machines can use the API without protection. */
export function exposureOf({ host, tls, tokens }: HttpSettings): string | undefined {
  if (isLoopback(host)) return undefined;
  if (tokens.size === 0) {
    return 'anyone on the network has admin access, because the HTTP API has no tokens';
  }
  if (tls !== undefined) return undefined;
  return 'HTTP API tokens are sent unencrypted, because no TLS certificate is configured';
}
