/** Sends raw DNS messages, for what a resolver would hide or never send. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import dns, { type DecodedPacket, type Packet, type RecordType } from 'dns-packet';
import { ipOf, portOf } from '../../src/core/index.ts';

export type Response = DecodedPacket & { readonly rcode: string; readonly bytes: number };

/** @param udpPayloadSize adds an EDNS record */
export function queryFor(name: string, type: RecordType, udpPayloadSize?: number): Buffer {
  const additionals = udpPayloadSize ? [{ type: 'OPT', name: '.', udpPayloadSize }] : [];
  return dns.encode({ id: 7, questions: [{ name, type }], additionals } as Packet);
}

export function responseOf(message: Buffer): Response {
  return { ...dns.decode(message), bytes: message.length } as Response;
}

/** Sends the messages in order, and resolves with the first response. */
export async function askUdp(address: string, ...messages: Buffer[]): Promise<Response> {
  const socket = createSocket('udp4');
  try {
    for (const message of messages) socket.send(message, portOf(address), ipOf(address));
    const [message] = (await once(socket, 'message')) as [Buffer];
    return responseOf(message);
  } finally {
    socket.close();
  }
}

export async function connectTcp(address: string): Promise<Socket> {
  const socket = connect(portOf(address), ipOf(address)).on('error', () => {});
  await once(socket, 'connect');
  return socket;
}

export function framed(message: Buffer): Buffer {
  return Buffer.concat([Buffer.of(message.length >> 8, message.length & 0xff), message]);
}

/** Resolves with all responses when the server closes the connection. */
export async function responsesOn(socket: Socket): Promise<Response[]> {
  const responses: Response[] = [];
  let unread = Buffer.concat((await socket.toArray()) as Buffer[]);
  while (unread.length > 0) {
    const end = 2 + unread.readUInt16BE();
    responses.push(responseOf(unread.subarray(2, end)));
    unread = unread.subarray(end);
  }
  return responses;
}
