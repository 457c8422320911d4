import type { ConnectionOptions } from 'node:tls';
import type { HostPort } from '../../core/index.ts';
import type { ObservedMember } from './observed-member.ts';

/** Reads the member list of one cluster. Never changes that cluster. */
export interface MemberReader {
  /**
   * Reads the whole list from any node that answers.
   *
   * @throws HearsayError NO_ANSWER, BAD_ANSWER, WRONG_KEY or WRONG_CLUSTER
   */
  read(): Promise<readonly ObservedMember[]>;
  /** Closes all sockets. A running `read` rejects. */
  close(): void;
}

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
