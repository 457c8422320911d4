/** Checks messages from other servers, because the base class trusts their shape. */
import { MessageType, type ClusterMessage, type ClusterResponse } from 'socket.io-adapter';
import { z } from 'zod';

export type ServerMessage = (ClusterMessage | ClusterResponse) & {
  /** In heartbeats and requests: the sender also reads batches. Older releases do not. */
  readonly readsBatches?: unknown;
};

export function isServerMessage(value: unknown): value is ServerMessage {
  const { data: message } = envelope.safeParse(value);
  return message !== undefined && DATA_BY_TYPE[message.type].safeParse(message.data).success;
}

const anything = z.unknown().optional();
const envelope = z.object({ nsp: z.string(), type: z.enum(MessageType), data: anything });
/** Also for rooms, because programs use numbers as their names. */
const list = z.array(z.unknown());
const request = z.object({ requestId: z.string() });
const selection = z.object({
  opts: z.object({ rooms: list, except: list, flags: z.object({}).optional() }),
});

const DATA_BY_TYPE: Readonly<Record<MessageType, z.ZodType>> = {
  [MessageType.INITIAL_HEARTBEAT]: anything,
  [MessageType.HEARTBEAT]: anything,
  [MessageType.ADAPTER_CLOSE]: anything,
  [MessageType.BROADCAST]: selection.extend({ packet: z.object({ type: z.int(), data: list }) }),
  [MessageType.BROADCAST_CLIENT_COUNT]: request.extend({ clientCount: z.int().min(0) }),
  [MessageType.BROADCAST_ACK]: request,
  [MessageType.SOCKETS_JOIN]: selection.extend({ rooms: list }),
  [MessageType.SOCKETS_LEAVE]: selection.extend({ rooms: list }),
  [MessageType.DISCONNECT_SOCKETS]: selection,
  [MessageType.FETCH_SOCKETS]: selection.extend(request.shape),
  [MessageType.FETCH_SOCKETS_RESPONSE]: request.extend({
    sockets: z.array(z.object({ id: z.string(), rooms: list })),
  }),
  [MessageType.SERVER_SIDE_EMIT]: z.object({ packet: list }),
  [MessageType.SERVER_SIDE_EMIT_RESPONSE]: request,
};
