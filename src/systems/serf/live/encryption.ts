/** Encryption of memberlist: AES-GCM with a shared key. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { z } from 'zod';
import { listSetting } from '../../../cluster/options/setting-schema.ts';
import { UsageError } from '../../../core/index.ts';

const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const BLOCK_BYTES = 16;
/** Version 0 pads to whole blocks, version 1 does not. */
const VERSION = 1;

/** Bytes that encryption adds. */
export const ENCRYPTION_BYTES = 1 + NONCE_BYTES + TAG_BYTES;

/** Does not repeat the wrong text, which is probably a key with quotes around it. */
const ADVICE = 'expected a key in base64, without quotes';
export const keysSetting = listSetting(z.string(ADVICE).regex(/^[\w+/-]+=*$/, ADVICE));

export function isKeyLength(bytes: number): boolean {
  return bytes === 16 || bytes === 24 || bytes === 32;
}

/** @throws UsageError BAD_SECRET */
export function parseKeys(texts: readonly string[]): Buffer[] {
  return texts.map((text) => {
    const key = Buffer.from(text, 'base64');
    if (isKeyLength(key.length)) return key;
    throw new UsageError(
      'BAD_SECRET',
      `key: expected 16, 24 or 32 bytes, not ${key.length}: pass the cluster's key in base64`,
    );
  });
}

/** @param extra data that is authenticated but not encrypted */
export function encrypt(key: Buffer, data: Uint8Array, extra: Uint8Array): Buffer {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(cipherOf(key), key, nonce).setAAD(extra);
  const encrypted = [cipher.update(data), cipher.final()];
  return Buffer.concat([Buffer.of(VERSION), nonce, ...encrypted, cipher.getAuthTag()]);
}

/** Returns undefined if no key fits. */
export function decrypt(
  keys: readonly Buffer[],
  data: Buffer,
  extra: Uint8Array,
): Buffer | undefined {
  const version = data[0];
  if (data.length < ENCRYPTION_BYTES || version === undefined || version > VERSION)
    return undefined;
  const nonce = data.subarray(1, 1 + NONCE_BYTES);
  const body = data.subarray(1 + NONCE_BYTES, -TAG_BYTES);
  for (const key of keys) {
    const decipher = createDecipheriv(cipherOf(key), key, nonce, { authTagLength: TAG_BYTES })
      .setAAD(extra)
      .setAuthTag(data.subarray(-TAG_BYTES));
    const plain = decipher.update(body);
    try {
      decipher.final();
    } catch {
      continue;
    }
    return version === 0 ? withoutPadding(plain) : plain;
  }
  return undefined;
}

function cipherOf(key: Buffer): 'aes-128-gcm' | 'aes-192-gcm' | 'aes-256-gcm' {
  return key.length === 16 ? 'aes-128-gcm' : key.length === 24 ? 'aes-192-gcm' : 'aes-256-gcm';
}

function withoutPadding(data: Buffer): Buffer | undefined {
  const padding = data.at(-1) ?? 0;
  return padding <= BLOCK_BYTES ? data.subarray(0, data.length - padding) : undefined;
}
