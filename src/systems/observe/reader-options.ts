/** Apart from `MemberReader`, so that the types of `hearsay` do not need those of Node.js. */
import type { ConnectionOptions } from 'node:tls';
import type { HostPort } from '../../core/index.ts';

/** Checked options of a `MemberReader`. */
export interface ReaderOptions {
  readonly nodes: readonly HostPort[];
  readonly keys: readonly string[];
  readonly cluster: string | undefined;
  readonly username: string | undefined;
  readonly password: string | undefined;
  readonly tls: ConnectionOptions | undefined;
  readonly advertise: string | undefined;
  readonly timeoutMs: number;
}
