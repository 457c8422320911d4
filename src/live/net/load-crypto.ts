/** Loads `node:crypto` on first use. Most commands never need it, and it takes 5 ms to import. */
export function loadCrypto() {
  return process.getBuiltinModule('node:crypto');
}
