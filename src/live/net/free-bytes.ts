/**
 * Frees the memory of a large array that nobody reads any more. The array is empty afterwards.
 *
 * V8 starts a full collection of the heap after each 8 MB of arrays, dead or alive. At the full
 * rate, those of the sockets and ciphers would cause ten in a second.
 */
export function freeBytes({ buffer, length }: Uint8Array): void {
  if (length < BYTES_MIN || length !== buffer.byteLength) return;
  try {
    (buffer as ArrayBuffer).transfer(0);
  } catch {
    // The runtime keeps this memory for itself, and frees it later.
  }
}

/** Freeing a smaller array costs more than it saves. */
const BYTES_MIN = 12_000;
