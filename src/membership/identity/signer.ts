/** Signs the statements of this node, and verifies those of others. One for each `Identity`. */
import { BoundedMap, ByteWriter } from '../../core/index.ts';
import type { Proof, ResourceUsage, Status } from '../../core/index.ts';
import type { MemberInfo } from '../members/member-info.ts';
import type { ProcessSharedData } from '../contract/process-shared-data.ts';
import {
  checkIdentity,
  grantOf,
  identityError,
  periodFault,
  type Identity,
} from '../trust/trust.ts';
import { CERTIFICATE_BYTES_MAX, decodePresented, encodeCertificate } from '../trust/certificate.ts';
import type { Grant } from '../trust/certificate.ts';
import type { IdentityFault } from '../trust/identity-faults.ts';
import { infoWithProof, memberStatement } from './member-statements.ts';
import { type ItemStatement, type Statement } from './statements.ts';
import { checkRole, type Right } from '../trust/rights.ts';

/** A trusted key. All stored proofs of the author share its `certificate`. */
export interface Author extends Grant {
  readonly certificate: Uint8Array;
}

export class Signer {
  readonly grant: Grant;
  readonly certificate: Uint8Array;
  readonly #identity: Identity;
  readonly #shared: Pick<ProcessSharedData, 'book' | 'crypto'>;
  /** By certificate. */
  readonly #authors = new BoundedMap<string, Author>(CACHED_MAX);
  /** Hashes of statements with their valid proofs. */
  readonly #verified = new BoundedMap<string, true>(CACHED_MAX);

  /** @throws UsageError BAD_IDENTITY */
  constructor(
    identity: Identity,
    name: string,
    shared: Pick<ProcessSharedData, 'book' | 'crypto'>,
  ) {
    this.grant = checkIdentity(identity, name);
    const { publicKey } = this.grant;
    this.certificate = encodeCertificate(identity.certificate ?? { name, publicKey });
    this.#identity = identity;
    this.#shared = shared;
  }

  sign(statement: Statement): Proof {
    const { privateKey, scheme } = this.#identity;
    const signature = scheme.sign(this.#encode(statement, this.certificate), privateKey);
    return { certificate: this.certificate, signature };
  }

  signInfo(info: MemberInfo, status: Status): MemberInfo {
    return infoWithProof(info, this.sign(memberStatement(info, status)));
  }

  /** @throws UsageError BAD_IDENTITY */
  checkPeriod(wallMs: number): void {
    const fault = periodFault(this.grant, wallMs);
    if (fault !== undefined) throw identityError(fault);
  }

  /** @throws UsageError BAD_IDENTITY or NOT_PERMITTED */
  checkPermission(right: Right, name: string, wallMs: number): void {
    this.checkPeriod(wallMs);
    this.checkRole(right, name);
  }

  /** @throws UsageError NOT_PERMITTED */
  checkRole(right: Right, name: string): void {
    checkRole(this.grant.role, right, name);
  }

  /** Returns the author, if it is trusted, has signed the statement and had the right to. */
  verify(statement: Statement, proof: Proof): Author | IdentityFault {
    const author = this.authorOf(proof.certificate);
    if (typeof author === 'string') return author;
    if (!statement.isAuthor(author.name)) return 'forged';
    if (!this.#isSignedBy(author, statement, proof.signature)) return 'forged';
    return statement.rightsFault?.(author) ?? author;
  }

  /** Like `verify`, for a stored item that was verified before. */
  stillAccepts(statement: ItemStatement): boolean {
    const { proof } = statement;
    const author = proof && this.authorOf(proof.certificate);
    return typeof author === 'object' && statement.rightsFault?.(author) === undefined;
  }

  authorOf(certificate: Uint8Array): Author | IdentityFault {
    if (certificate.length > CERTIFICATE_BYTES_MAX) return 'untrusted';
    const key = cacheKey(certificate);
    const known = this.#authors.get(key);
    if (known !== undefined) return known;
    const presented = decodePresented(certificate);
    const grant = presented === undefined ? 'untrusted' : grantOf(presented, this.#identity);
    if (typeof grant === 'string') return grant;
    const author = { ...grant, certificate };
    this.#authors.set(key, author);
    return author;
  }

  resourceUsage(): ResourceUsage[] {
    return [
      { what: 'cached certificates', count: this.#authors.size, countMax: CACHED_MAX },
      { what: 'cached signatures', count: this.#verified.size, countMax: CACHED_MAX },
    ];
  }

  #isSignedBy(author: Author, statement: Statement, signature: Uint8Array): boolean {
    const data = this.#encode(statement, author.certificate);
    const isValid = (): boolean => this.#identity.scheme.verify(data, signature, author.publicKey);
    if (statement.kind === 'message') return isValid(); // It arrives only once.
    scratch.bytes(signature);
    const key = cacheKey(this.#shared.crypto.sha256(scratch.view()));
    if (this.#verified.has(key)) return true;
    if (!isValid()) return false;
    this.#verified.set(key, true);
    return true;
  }

  /** Includes the certificate of an item, so that no member can swap it for an older one. */
  #encode(statement: Statement, certificate: Uint8Array): Uint8Array {
    scratch.clear();
    scratch.text(`hearsay ${statement.kind}`);
    statement.write(scratch, this.#shared.book);
    if (statement.kind !== 'message') {
      scratch.bytes(certificate);
      scratch.u16(certificate.length);
    }
    return scratch.view();
  }
}

function cacheKey(bytes: Uint8Array): string {
  return Reflect.apply(String.fromCharCode, undefined, bytes) as string;
}

const scratch = new ByteWriter();
/** More than the members of a large cluster, and than the items that gossip repeats at a time. */
const CACHED_MAX = 8192;
