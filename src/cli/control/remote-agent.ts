/** Connects a command to an agent on another machine. */
import { tlsFetch } from '../../agent/control/node-fetch.ts';
import { HearsayClient } from '../../agent/client/hearsay-client.ts';
import { readOption, readSecretText, withoutComments } from '../../live/files/text-file.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import { contentOf } from '../../live/identity/pem-file.ts';

export interface RemoteFlags {
  /** URL of the HTTP API. */
  readonly agent?: string;
  readonly tokenFile?: string;
  readonly ca?: string;
}

/**
 * The token is in a file or in `HEARSAY_TOKEN`, because a flag is visible in the process list.
 *
 * @throws UsageError BAD_OPTION
 */
export function remoteClient(url: string, { ca, tokenFile }: RemoteFlags): HearsayClient {
  if (!/^https?:\/\/[^/]/.test(url) || !URL.canParse(url)) {
    throw new UsageError('BAD_OPTION', '--agent: expected a URL such as https://10.0.0.4:8443');
  }
  const [line] =
    tokenFile === undefined
      ? []
      : withoutComments(readOption('--token-file', tokenFile, readSecretText));
  const token = line ?? process.env['HEARSAY_TOKEN'];
  const fetch = tlsFetch(ca === undefined ? undefined : readOption('--ca', ca, contentOf));
  return new HearsayClient({ url, token, fetch });
}

/** @param message contains the URL */
function connectionAdvice(reason: string, message: string): string | undefined {
  if (/CERT|VERIFY/.test(reason)) return 'pass its CA certificate with --ca';
  // A TLS server closes a connection without TLS.
  if (reason === 'ECONNRESET' && message.includes(' http:')) return 'if it uses TLS, use https://';
  return /SSL|EPROTO/.test(reason) ? 'use http://' : undefined;
}

/** Adds to an error of a remote agent what to do. */
export function withRemoteAdvice(error: unknown): unknown {
  if (!(error instanceof HearsayError)) return error;
  const { cause, code, message } = error;
  const reason = (cause as { readonly code?: string } | undefined)?.code ?? '';
  if (code === 'NO_ACCESS') {
    const advice = 'set HEARSAY_TOKEN, or pass --token-file';
    return new HearsayError(code, `${message}: ${advice}`, { cause: error });
  }
  const advice = connectionAdvice(reason, message);
  if (advice === undefined) return error;
  return new HearsayError(code, `${message}: ${advice}`, { cause: error });
}
