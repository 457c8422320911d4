/** A message as bytes inside other messages. With identities it is signed for its receiver. */
import { ByteReader, ByteWriter, type Peer } from '../../core/index.ts';
import type { BaseMessage, Message } from '../../membership/wire/messages.ts';
import type { ChannelEnv, ChannelNode } from './env.ts';
import { MESSAGE_BYTES_MAX } from './messages.ts';

/** Returns undefined if nothing of the message may be sent. */
export function encodeNested(
  env: ChannelEnv,
  { codec, gate, view }: ChannelNode,
  to: Peer,
  message: Message,
): Uint8Array | undefined {
  const sealed = gate === undefined ? message : gate.seal(env, to, message, MESSAGE_BYTES_MAX);
  if (sealed === undefined) return undefined;
  const body = new ByteWriter(codec().sizeOf(sealed));
  codec().encode(sealed, body, view.book);
  return body.view();
}

/** Returns undefined if the message is malformed or refused. */
export function decodeNested(
  env: ChannelEnv,
  { codec, gate, view }: ChannelNode,
  from: Peer,
  body: Uint8Array,
): Message | undefined {
  const message = codec().decode(new ByteReader(body), view.book);
  return message && gate ? gate.open(env, from, message as BaseMessage) : message;
}
