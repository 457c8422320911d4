/**
 * Signed messages as bytes.
 *
 * | part   | bytes                                                                              |
 * | ------ | ---------------------------------------------------------------------------------- |
 * | signed | isForAnyone 1, length and certificate, signature 64, proofs, message               |
 * | proofs | count, then of each: length and certificate (0: the previous one), signature 64    |
 */
import { equalBytes, SIGNATURE_BYTES, decodeChoice } from '../../core/index.ts';
import type { Proof, Reader, Writer } from '../../core/index.ts';
import { extendedCodec } from './feature-codec.ts';
import { IDENTITY_FAULTS, type IdentityFault } from '../trust/identity-faults.ts';
import type { IdentityMessage } from './identity-messages.ts';

export const identityCodec = extendedCodec<IdentityMessage>({
  numbers: { signed: 46, 'identity-refusal': 47 },
  write(message, to) {
    if (message.type === 'identity-refusal') return to.u8(FAULTS.indexOf(message.fault));
    to.u8(Number(message.isForAnyone));
    writeProof(message, to);
    to.bytes(message.body);
  },
  read(type, from) {
    if (type === 'identity-refusal') return { type, fault: decodeChoice(FAULTS, from.u8(), from) };
    const isForAnyone = decodeChoice([false, true], from.u8(), from);
    return { type, isForAnyone, ...readProof(from), body: from.bytes(from.left).slice() };
  },
});

export function writeProofs(proofs: readonly Proof[], to: Writer): void {
  to.varint(proofs.length);
  for (const [index, proof] of proofs.entries()) {
    const isSame = equalBytes(proof.certificate, proofs[index - 1]?.certificate);
    writeProof(isSame ? { ...proof, certificate: NO_CERTIFICATE } : proof, to);
  }
}

export function readProofs(from: Reader): Proof[] {
  const proofs: Proof[] = [];
  for (let left = from.varint(); left > 0 && from.ok; left--) {
    proofs.push(readProof(from, proofs.at(-1)?.certificate));
  }
  return proofs;
}

export function writeProof({ certificate, signature }: Proof, to: Writer): void {
  to.varint(certificate.length);
  to.bytes(certificate);
  to.bytes(signature);
}

export function readProof(from: Reader, previous = NO_CERTIFICATE): Proof {
  const length = from.varint();
  const certificate = length === 0 ? previous : from.bytes(length).slice();
  return { certificate, signature: from.bytes(SIGNATURE_BYTES).slice() };
}

export const NO_CERTIFICATE: Uint8Array = new Uint8Array(0);
/** Maximum bytes that signing adds to a message, without certificate and proofs. */
export const SIGNED_BYTES = 2 + 1 + 1 + SIGNATURE_BYTES + 2;
const FAULTS = Object.keys(IDENTITY_FAULTS) as IdentityFault[];
