/** The host on Node.js: a protocol over real UDP and TCP. */
export { Counters } from './counters.ts';
export { ed25519 } from './ed25519.ts';
export { hashCluster, nodeCrypto } from './system-random.ts';
export type { Direction, ImpairmentSettings } from '../blocks/network/index.ts';
export { Impairments } from './impairments.ts';
export { NetHost } from './net-host.ts';
export {
  drawSecret,
  keyringOf,
  parseKey,
  parseKeys,
  parseSecret,
  type NodeKey,
  type SecretKey,
} from './secret.ts';
export { openHost, type OpenHostOptions, type Place } from './open-host.ts';
export type { Bind, Transport } from './sockets.ts';
export { sharedContextOf, type SharedDesign } from './shared-context.ts';
export { StreamTls, type TlsTexts } from './stream-tls.ts';
export * from './deprecated.ts';
