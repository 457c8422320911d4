import { isDeepStrictEqual } from 'node:util';
import type { JoinClusterOptions } from '../../cluster/options/join-cluster-options.ts';
import { checkIdentity, type Identity } from '../../membership/trust/trust.ts';
import type { Grant } from '../../membership/trust/certificate.ts';
import { ed25519 } from '../net/ed25519.ts';
import { StreamTls, type TlsTexts } from '../net/stream-tls.ts';
import { readCertificate, readPrivateKey } from './key-files.ts';
import { readTrustFile } from './trust-file.ts';
import { invalidityText, checkValidity } from './grant-text.ts';
import { readPem } from './pem-file.ts';
import { readOption } from '../files/text-file.ts';

export type CredentialOptions = Pick<JoinClusterOptions, 'tls' | 'identity'>;

/** TLS certificates and signed identity of a node, as last read from their files. */
export class Credentials {
  tls: StreamTls | undefined;
  identity: Identity | undefined;
  grant: Grant | undefined;
  readonly #name: string;
  readonly #onIdentity: (identity: Identity) => void;
  #options: CredentialOptions;
  #tlsTexts: TlsTexts | undefined;

  /** @param onIdentity passes a changed identity to the running instance */
  constructor(options: JoinClusterOptions, onIdentity: (identity: Identity) => void) {
    this.#name = options.name;
    this.#options = options;
    this.#onIdentity = onIdentity;
  }

  /** Reads the files and uses them. Returns the names of the changed options. */
  load(): (keyof CredentialOptions)[] {
    return this.read()();
  }

  /**
   * Reads and checks the files. Returns a function that uses them and names the changed options.
   *
   * @throws UsageError BAD_OPTION or BAD_IDENTITY
   */
  read(options = this.#options): () => (keyof CredentialOptions)[] {
    const texts = options.tls && readTls(options.tls);
    const isSame = isDeepStrictEqual(texts, this.#tlsTexts);
    const tls = isSame ? this.tls : texts && new StreamTls(texts);
    tls?.checkPeriod(); // The same certificate may have expired.
    const identity = this.#readIdentity(options);
    const grant = identity && checkIdentity(identity, this.#name);
    if (grant !== undefined) checkValidity(grant);
    return () => {
      const changed: (keyof CredentialOptions)[] = tls === this.tls ? [] : ['tls'];
      if (identity && !isDeepStrictEqual(identity, this.identity)) {
        this.#onIdentity(identity);
        this.identity = identity;
        this.grant = grant;
        changed.push('identity');
      }
      this.tls = tls;
      this.#tlsTexts = texts;
      this.#options = options;
      return changed;
    };
  }

  /** See `Platform.watchCredentials`. Polls, because the wall clock can jump. */
  watch(report: (of: keyof CredentialOptions, why: string | undefined) => void): () => void {
    if (this.tls === undefined && this.grant === undefined) return () => {};
    const timer = setInterval(() => {
      report('tls', this.tls?.periodFault());
      report('identity', this.grant && invalidityText(this.grant));
    }, CHECK_INTERVAL_MS).unref();
    return () => clearInterval(timer);
  }

  #readIdentity({ identity }: CredentialOptions): Identity | undefined {
    if (identity === undefined) return undefined;
    const { cert, key, trust } = identity;
    return {
      scheme: ed25519,
      privateKey: readOption('identity.key', key, readPrivateKey),
      certificate: cert === undefined ? cert : readOption('identity.cert', cert, readCertificate),
      trust: readOption('identity.trust', trust, readTrustFile).trust,
    };
  }
}

/** Certificates end at whole seconds. */
const CHECK_INTERVAL_MS = 1000;

function readTls({ cert, key, ca }: TlsTexts): TlsTexts {
  const readCertificates = (given: string): string => readPem(given, 'a TLS certificate');
  return {
    cert: readOption('tls.cert', cert, readCertificates),
    key: readOption('tls.key', key, (given) => readPem(given, 'a private key')),
    ca: readOption('tls.ca', ca, readCertificates),
  };
}
