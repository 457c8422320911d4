/** Addresses as other systems write them: 4 or 16 bytes and the port, without the IP family. */
import { ByteReader, ByteWriter, readAddress, writeAddress } from '../../core/index.ts';
import type { Address } from '../../core/index.ts';

const IPV4_LENGTH = 6;

/** Returns undefined if this is no address. */
export function parseRawAddress(ipAndPort: Uint8Array): Address | undefined {
  const family = ipAndPort.length === IPV4_LENGTH ? 4 : 6;
  const from = new ByteReader(Uint8Array.of(family, ...ipAndPort));
  const address = readAddress(from);
  return from.ok && from.left === 0 ? address : undefined;
}

export function rawAddress(address: Address): Uint8Array {
  const to = new ByteWriter();
  writeAddress(to, address);
  return to.view().subarray(1);
}
