import { PORT_DEFAULT } from './join-cluster-options.ts';
import { isStreamed, parseHostPort } from '../../core/index.ts';

/**
 * Seed as a user writes it.
 *
 * | text                              | means                                             |
 * | --------------------------------- | ------------------------------------------------- |
 * | `10.0.0.4:7946`, `[2001:db8::1]`  | this address; the default port is 7946             |
 * | `db.internal:7946`, `db.internal` | all addresses of this host name                   |
 * | `tcp://10.0.0.4:7946`             | the same, for a member without UDP                |
 * | `srv:_gossip._tcp.example`        | all hosts and ports of this DNS SRV record        |
 * | `file:/etc/hearsay/seeds`         | a seed on each line of this file; `#` comments    |
 */
export type Seed =
  | {
      readonly type: 'host';
      readonly host: string;
      readonly port: number;
      /** True for a member that does not use UDP. */
      readonly isStreamed: boolean;
    }
  | { readonly type: 'service'; readonly name: string }
  | { readonly type: 'file'; readonly path: string };

const SERVICE = 'srv:';
const FILE = 'file:';
const STREAMED = 'tcp://';

/** Returns undefined if the text is not a valid seed. */
export function parseSeed(text: string): Seed | undefined {
  if (text.startsWith(SERVICE)) {
    const name = text.slice(SERVICE.length);
    return /^[^\s:/]+$/.test(name) ? { type: 'service', name } : undefined;
  }
  if (text.startsWith(FILE)) {
    const path = text.slice(FILE.length);
    return path === '' ? undefined : { type: 'file', path };
  }
  const parts = parseHostPort(isStreamed(text) ? text.slice(STREAMED.length) : text, PORT_DEFAULT);
  if (parts === undefined || parts.port === 0) return undefined;
  return { type: 'host', ...parts, isStreamed: isStreamed(text) };
}
