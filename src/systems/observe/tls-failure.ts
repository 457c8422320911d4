import type { PeerCertificate } from 'node:tls';
import { HearsayError } from '../../core/index.ts';
import { codeOf } from '../../live/net/sockets.ts';

/** Says what to do about an error of TLS. Returns undefined for other errors. */
export function tlsFailure(place: string, cause: unknown): HearsayError | undefined {
  const code = codeOf(cause);
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const names = namesOf((cause as { readonly cert?: PeerCertificate }).cert);
    const advice = 'give this name as `tls.servername`';
    const text = `the certificate of ${place} is for ${names}: ${advice}`;
    return new HearsayError('WRONG_KEY', text, { cause });
  }
  if (/^ERR_SSL_.*ALERT/.test(code)) {
    const advice = 'give a certificate of its authority as `tls.cert`, and its key as `tls.key`';
    return new HearsayError('WRONG_KEY', `${place} refuses this client: ${advice}`, { cause });
  }
  if (code.startsWith('ERR_SSL_')) {
    const advice = 'if it does not use TLS, leave out `tls`';
    return new HearsayError('BAD_ANSWER', `${place} sends no valid TLS: ${advice}`, { cause });
  }
  if (/CERT|SIGNATURE/.test(code)) {
    const advice = 'give its authority as `tls.ca`';
    const text = `the certificate of ${place} is not trusted (${code}): ${advice}`;
    return new HearsayError('WRONG_KEY', text, { cause });
  }
  return undefined;
}

function namesOf(certificate: PeerCertificate | undefined): string {
  return certificate?.subjectaltname ?? [certificate?.subject.CN].flat().join(', ');
}
