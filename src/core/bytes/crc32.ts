const TABLE = new Uint32Array(256).map((_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit++) value = (value >>> 1) ^ (value & 1 ? 0xedb88320 : 0);
  return value;
});

/**
 * CRC-32 as in zip and Ethernet. For code that runs without Node.js; live nodes use the faster one
 * of `node:zlib`.
 */
export function crc32(data: Uint8Array, start = 0, end = data.length): number {
  let value = -1;
  for (let i = start; i < end; i++) value = (value >>> 8) ^ TABLE[(value ^ data[i]!) & 0xff]!;
  return ~value >>> 0;
}
