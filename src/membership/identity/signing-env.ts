import { PACKET_BYTES_MAX, STREAM_BYTES_MAX, type Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../env.ts';
import type { Message } from '../messages.ts';
import type { SignedMessage } from './identity-messages.ts';

/** Returns undefined if the message cannot be sent. */
type Seal = (to: Peer, message: Message, bytesMax: number) => SignedMessage | undefined;

/** Environment for one handler that passes each message through `seal`. */
export function signingEnv(env: MembershipEnv, seal: Seal): MembershipEnv {
  return {
    self: env.self,
    now: env.now,
    wallMs: env.wallMs,
    random: env.random,
    send(to, message) {
      const sealed = seal(to, message, PACKET_BYTES_MAX);
      if (sealed !== undefined) env.send(to, sealed);
    },
    sendReliably(to, message, token, lane) {
      const sealed = seal(to, message, STREAM_BYTES_MAX);
      if (sealed !== undefined) env.sendReliably(to, sealed, token, lane);
    },
    after: (delayMs, timer, arg) => env.after(delayMs, timer, arg),
    afterSent: (to, lane, timer, arg) => env.afterSent(to, lane, timer, arg),
    keep: (peer) => env.keep(peer),
    forget: (peer) => env.forget(peer),
    save: (record, durable) => env.save(record, durable),
    emit: (event) => env.emit(event),
    stop: (reason) => env.stop(reason),
  };
}
