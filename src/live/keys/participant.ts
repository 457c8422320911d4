import type { Cluster } from '../../cluster/cluster.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import type { ReceivedMessage } from '../../features/kit/received-message.ts';
import { isLive } from '../../membership/api/member.ts';
import { printable } from '../../core/printable.ts';
import { KEYS_MAX, NO_ENCRYPTION } from '../../core/transport/keyring.ts';
import { keyringOf, parseKey, parseKeys, parseSecret } from '../net/secret.ts';
import type { Keys } from './keys.ts';
import { isReplaceable } from './secret-file.ts';
import { KeyExchange } from './key-exchange.ts';
import { BUSY, CANNOT_SAVE, LEASE_MS, requestSchema } from './messages.ts';
import type { RotationReply, RotationRequest } from './messages.ts';

export interface ParticipantOptions {
  readonly cluster: Cluster;
  readonly keys: Keys;
  readonly logger: Logger | undefined;
  readonly mayRotate: (member: string) => boolean;
}

interface Session {
  readonly rotation: string;
  readonly leader: string;
  readonly mustSave: boolean;
  readonly exchange: KeyExchange;
  lastStepAt: number;
  /** The new key, after `install`. */
  secret?: string;
  isSaved: boolean;
}

/**
 * Runs the steps of one rotation at a time on this node. A leader changes keys only after all
 * members are prepared, so an earlier rotation can change nothing from then on.
 */
export class RotationParticipant {
  readonly #options: ParticipantOptions;
  #session: Session | undefined;

  constructor(options: ParticipantOptions) {
    this.#options = options;
  }

  /** Never throws, and no reply contains a key. */
  handleMessage({ from, payload }: ReceivedMessage<unknown>): RotationReply {
    const { keys, mayRotate } = this.#options;
    const request = requestSchema.safeParse(payload).data;
    if (request === undefined) return { refused: 'cannot read the request' };
    if (!mayRotate(from)) return { refused: `the role of ${from} does not allow key rotation` };
    try {
      const { exchange, isSaved } = this.#runStep(request, from);
      const listed = parseKeys(keys.secrets()).map(({ id, fingerprint }) => ({ id, fingerprint }));
      return { publicKey: exchange.publicKey, keys: listed, isSaved };
    } catch (error) {
      return { refused: (error as Error).message };
    }
  }

  #runStep(request: RotationRequest, from: string): Session {
    if (request.step === 'prepare') return this.#prepare(request.rotation, from, request.mustSave);
    const session = this.#session;
    if (session?.rotation !== request.rotation || session.leader !== from) {
      throw new Error('another rotation has taken over');
    }
    session.lastStepAt = performance.now();
    if (request.step === 'install') this.#install(session, request.wrapped, request.inUse);
    else if (request.step === 'cancel') this.#session = undefined;
    else if (session.secret === undefined) throw new Error('the new key is not installed');
    else if (request.step === 'remove') this.#finish(session, session.secret);
    else this.#setKeys(session, [session.secret, ...this.#options.keys.secrets()]);
    return session;
  }

  #prepare(rotation: string, leader: string, mustSave: boolean): Session {
    const { keys } = this.#options;
    if (keys.secrets().includes(NO_ENCRYPTION.fingerprint)) {
      throw new Error('unencrypted traffic is allowed, so add the first key by hand');
    }
    const other = this.#activeLeader() ?? leader;
    if (other !== leader) throw new Error(`${BUSY} led by ${other}`);
    const isSaved = keys.file !== undefined && isReplaceable(keys.file);
    if (mustSave && !isSaved) throw new Error(CANNOT_SAVE);
    const exchange = new KeyExchange();
    this.#session = {
      rotation,
      leader,
      mustSave,
      exchange,
      isSaved,
      lastStepAt: performance.now(),
    };
    return this.#session;
  }

  #activeLeader(): string | undefined {
    const session = this.#session;
    if (!session || performance.now() - session.lastStepAt > LEASE_MS) return undefined;
    const leader = this.#options.cluster.members.get(session.leader);
    return leader && isLive(leader) ? leader.name : undefined;
  }

  #install(session: Session, wrapped: string, inUse: readonly string[]): void {
    const secret = session.exchange.unwrap(wrapped, session.rotation);
    parseSecret(secret);
    const all = this.#options.keys.secrets();
    // Each stopped rotation can leave a key behind.
    const isKept = (one: string, index: number): boolean =>
      all.length < KEYS_MAX || index === 0 || inUse.includes(parseKey(one).fingerprint);
    this.#setKeys(session, [...all.filter(isKept), secret]);
    session.secret = secret;
  }

  #finish(session: Session, secret: string): void {
    const { logger } = this.#options;
    this.#setKeys(session, [secret]);
    this.#session = undefined;
    const text = `${printable(session.leader)} rotated the key to ${parseKey(secret).fingerprint}`;
    if (session.isSaved) logger?.info(text);
    else
      logger?.warn(`${text}, but it is not saved: configure it on this node before its next start`);
  }

  /** Saves first, so that a restart finds each key that this node has confirmed. */
  #setKeys(session: Session, wanted: readonly string[]): void {
    const { keys, logger } = this.#options;
    const secrets = [...new Set(wanted)];
    keyringOf(secrets); // A file with two keys of one id would prevent a start.
    try {
      if (session.isSaved) keys.save(secrets);
    } catch (error) {
      session.isSaved = false;
      logger?.warn(`the secret file cannot be replaced: ${(error as Error).message}`);
    }
    if (session.mustSave && !session.isSaved) throw new Error(CANNOT_SAVE);
    keys.replaceAll(secrets);
  }
}
