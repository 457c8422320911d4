/** Building blocks: a host that uses real UDP and TCP sockets. */
import { type SharedDesign, sharedContextOf } from '../live/net/open-host.ts';

export { Counters } from '../live/net/counters.ts';
export { ed25519 } from '../live/net/ed25519.ts';
export { hashCluster, nodeCrypto } from '../live/net/system-random.ts';
export type { Direction, ImpairmentSettings } from '../core/network/impairment-settings.ts';
export { Impairments } from '../live/net/impairments.ts';
export { NetHost } from '../live/net/net-host.ts';
export { drawSecret, keyringOf, parseKey, parseKeys, parseSecret } from '../live/net/secret.ts';
export type { NodeKey, SecretKey } from '../live/net/secret.ts';
export { openHost, type OpenHostOptions, type Place } from '../live/net/open-host.ts';
export type { Bind, Transport } from '../live/net/sockets.ts';
export { sharedContextOf, type SharedDesign } from '../live/net/open-host.ts';
export { StreamTls, type TlsTexts } from '../live/net/stream-tls.ts';
export type { Keyring, ListedKey } from '../core/transport/keyring.ts';
export type { BookStats, RouteBook } from '../core/transport/route-book.ts';

/** @deprecated Use `SharedDesign`. */
export type Shared<M, S> = SharedDesign<M, S>;
/** @deprecated Use `sharedContextOf`. */
export const shareOf = sharedContextOf;

// Lets a program's declarations name the types of these paths without importing them.
export type {} from './core.ts';
export type {} from './sim.ts';
