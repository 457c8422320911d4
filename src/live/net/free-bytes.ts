import type { MessagePort } from 'node:worker_threads';

/**
 * Frees the memory of a large array that nobody reads any more. The array is empty afterwards.
 *
 * V8 starts a full collection of the heap after each 8 MB of arrays, dead or alive. At the full
 * rate, those of the sockets and ciphers would cause ten in a second.
 */
export function freeBytes({ buffer, length }: Uint8Array): void {
  if (length < BYTES_MIN || length !== buffer.byteLength) return;
  if (closedPort === undefined) {
    const { MessageChannel } = process.getBuiltinModule('node:worker_threads'); // Slow to load.
    (closedPort = new MessageChannel().port1).close();
  }
  try {
    // Node.js 20 lacks `ArrayBuffer.prototype.transfer`.
    closedPort.postMessage(undefined, [buffer as ArrayBuffer]);
  } catch {
    // The runtime keeps this memory for itself, and frees it later.
  }
}

let closedPort: MessagePort | undefined;

/** Freeing a smaller array costs more than it saves. */
const BYTES_MIN = 12_000;
