/** Finds out how long a TLS certificate and its issuers are valid. OpenSSL checks all else. */
import { X509Certificate } from 'node:crypto';

export class CertificateChain {
  /** All ways from the certificate to its last known issuer. A renewed authority adds one. */
  readonly #paths: readonly (readonly X509Certificate[])[];

  /** Both are PEM texts. */
  constructor(cert: string, ca = '') {
    const [own, ...intermediates] = certificatesIn(cert);
    this.#paths = pathsFrom([own!], [...certificatesIn(ca), ...intermediates]);
  }

  /** End of the certificate or of an issuer, whichever is first, in ms since 1970. */
  get expiresMs(): number {
    const ends = this.#paths.map((path) => Math.min(...path.map(endOf)));
    return Math.max(...ends);
  }

  /** Names the certificate that is outside its validity now, and says what to do. */
  periodFault(): string | undefined {
    const faults = this.#paths.map((path) => path.map(periodFault).find(Boolean));
    return faults.includes(undefined) ? undefined : faults[0];
  }
}

function certificatesIn(text: string): X509Certificate[] {
  const blocks = text.match(/-----BEGIN [A-Z\d ]*CERTIFICATE-----[^-]+-----END [^-]+-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block));
}

function pathsFrom(path: X509Certificate[], all: X509Certificate[]): X509Certificate[][] {
  const last = path.at(-1)!;
  if (hasIssued(last, last)) return [path];
  const issuers = all.filter((issuer) => !path.includes(issuer) && hasIssued(issuer, last));
  if (issuers.length === 0) return [path];
  return issuers.flatMap((issuer) => pathsFrom([...path, issuer], all));
}

function hasIssued(issuer: X509Certificate, certificate: X509Certificate): boolean {
  return issuer.subject === certificate.issuer && certificate.verify(issuer.publicKey);
}

function endOf({ validTo }: X509Certificate): number {
  return Date.parse(validTo);
}

function periodFault(certificate: X509Certificate, depth: number): string | undefined {
  const { validFrom, validTo } = certificate;
  const subject = (certificate.subject as string | undefined) ?? ''; // Node.js omits an empty name.
  const what =
    depth === 0 ? 'the certificate' : `the authority "${subject.replaceAll('\n', ', ')}"`;
  const advice = 'use a valid one, or correct the clock';
  if (Date.now() > endOf(certificate)) return `${what} expired on ${validTo}: ${advice}`;
  if (Date.now() >= Date.parse(validFrom)) return undefined;
  return `${what} is not valid before ${validFrom}: ${advice}`;
}
