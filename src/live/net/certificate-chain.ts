/**
 * Checks the own TLS certificate as other members will: issuers, periods and extended key usage.
 * Node.js verifies a chain only in a handshake, and a reload cannot wait for one.
 */
import { X509Certificate } from 'node:crypto';

/** Says why a node with this `ca` refuses `cert`, and what to do. Both are PEM texts. */
export function chainFault(cert: string, ca: string): string | undefined {
  const [own, ...intermediates] = certificatesIn(cert);
  const authorities = certificatesIn(ca);
  const chains = chainsFrom([own!], [...authorities, ...intermediates]).filter((chain) =>
    authorities.some(({ raw }) => raw.equals(chain.at(-1)!.raw)),
  );
  if (chains.length === 0) {
    const advice = 'give its root authority, and append intermediates to the certificate';
    const issuer = oneLine(own!.issuer);
    return `the given authority does not accept the certificate from ${issuer}: ${advice}`;
  }
  const faults = chains.map((chain) => chain.map(certificateFault).find(Boolean));
  return faults.includes(undefined) ? undefined : faults[0];
}

function certificatesIn(text: string): X509Certificate[] {
  const blocks = text.match(/-----BEGIN [A-Z\d ]*CERTIFICATE-----[^-]+-----END [^-]+-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block));
}

/** Returns all ways to a root. There are several while an authority is renewed. */
function chainsFrom(chain: X509Certificate[], issuers: X509Certificate[]): X509Certificate[][] {
  const last = chain.at(-1)!;
  if (isRoot(last)) return [chain];
  return issuers
    .filter((issuer) => !chain.includes(issuer) && hasIssued(issuer, last))
    .flatMap((issuer) => chainsFrom([...chain, issuer], issuers));
}

function isRoot(certificate: X509Certificate): boolean {
  return certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey);
}

/** A root of X.509 version 1 has no mark of an authority. */
function hasIssued(issuer: X509Certificate, certificate: X509Certificate): boolean {
  if (!issuer.ca && !isRoot(issuer)) return false;
  return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

function certificateFault(certificate: X509Certificate, depth: number): string | undefined {
  const { subject, validFrom, validTo } = certificate;
  const what = depth === 0 ? 'the certificate' : `the authority ${oneLine(subject)}`;
  const advice = 'give a valid one, or correct the clock';
  if (Date.now() > Date.parse(validTo)) return `${what} expired on ${validTo}: ${advice}`;
  if (Date.now() < Date.parse(validFrom)) {
    return `${what} is not valid before ${validFrom}: ${advice}`;
  }
  // Has the extended key usage. Undefined allows each use.
  const usage = certificate.keyUsage as string[] | undefined;
  if (usage === undefined || USES.every((use) => usage.includes(use))) return undefined;
  return `${what} is not for both server and client: issue it with serverAuth and clientAuth`;
}

/** Node.js omits an empty name. */
function oneLine(name = ''): string {
  return `"${name.replaceAll('\n', ', ')}"`;
}

/** Object identifiers of serverAuth and clientAuth (RFC 5280, 4.2.1.12). */
const USES = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];
