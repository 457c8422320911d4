/** Reads DNS queries and writes their responses (RFC 1035, and RFC 6891 for EDNS). */
import dns, { type Answer, type DecodedPacket, type OptAnswer, type Packet } from 'dns-packet';
import type { Question } from 'dns-packet';
import type { Lookup } from './service-zone.ts';

export interface Query {
  readonly id: number;
  readonly flags: number;
  /** Undefined if the query is malformed. */
  readonly question?: Question;
  readonly edns?: OptAnswer | undefined;
}

type Rcode = keyof typeof RCODES;

/** Returns undefined for a response or a fragment. Replying to those could start a loop. */
export function readQuery(message: Buffer): Query | undefined {
  if (message.length < HEADER_BYTES) return undefined;
  const header = { id: message.readUInt16BE(0), flags: message.readUInt16BE(2) };
  if (header.flags & RESPONSE_FLAG) return undefined;
  const { questions: [question] = [], additionals: [extra] = [] } = decode(message) ?? {};
  if (question === undefined || !isEchoable(question, message)) return header;
  return { ...header, question, edns: extra?.type === 'OPT' ? extra : undefined };
}

/** Size of the largest UDP response that the client accepts. */
export function udpBytesMaxOf({ edns }: Query): number {
  return Math.max(edns?.udpPayloadSize ?? 0, PLAIN_UDP_BYTES_MAX);
}

/**
 * Returns a response with as many records as fit. It's marked as truncated if answers are missing.
 * HAProxy never retries over TCP, so it needs the partial list.
 */
export function respond(
  query: Query,
  lookUp: (name: string, type: string) => Lookup,
  bytesMax: number,
): Buffer {
  const refusal = refusalOf(query);
  if (refusal !== undefined) return dns.encode(responseTo(query, refusal));
  const { name, type } = query.question!;
  const { rcode, answers = [], additionals = [], authorities = [] } = lookUp(name, type);
  const response = responseTo(query, rcode);
  const room = bytesMax - dns.encodingLength(response);
  const fitting = recordsWithin(room, answers, additionals);
  return dns.encode({
    ...response,
    flags: response.flags | (fitting.length < answers.length ? dns.TRUNCATED_RESPONSE : 0),
    answers: rotated(fitting.slice(0, answers.length)),
    authorities: recordsWithin(room, authorities), // Only a response without answers has any.
    additionals: [...fitting.slice(answers.length), ...response.additionals],
  });
}

export function isTruncated(response: Buffer): boolean {
  return (response.readUInt16BE(2) & dns.TRUNCATED_RESPONSE) !== 0;
}

/** Returns a response that only asks the client to use TCP. It's no larger than the query. */
export function redirectToTcp(query: Query): Buffer {
  const response = responseTo(query, 'NOERROR');
  return dns.encode({ ...response, flags: response.flags | dns.TRUNCATED_RESPONSE });
}

function decode(message: Buffer): DecodedPacket | undefined {
  // One question and at most one other record, which bounds the decoder's work.
  const isSimple = message.readUInt16BE(4) === 1 && message.readUInt32BE(6) === 0;
  if (!isSimple || message.readUInt16BE(10) > 1 || message.length > QUERY_BYTES_MAX)
    return undefined;
  try {
    return dns.decode(message);
  } catch {
    return undefined;
  }
}

/** False if decoding has lost something, such as a dot inside a label or invalid UTF-8. */
function isEchoable(question: Question, message: Buffer): boolean {
  const encoded = dns.encode({ questions: [question] }).subarray(HEADER_BYTES);
  return encoded.equals(message.subarray(HEADER_BYTES, HEADER_BYTES + encoded.length));
}

function refusalOf({ edns, flags, question }: Query): Rcode | undefined {
  if (flags & OPCODE_MASK) return 'NOTIMP';
  if (question === undefined) return 'FORMERR';
  if (edns !== undefined && edns.ednsVersion > 0) return 'BADVERS';
  const isTransfer = question.type === 'AXFR' || question.type === 'IXFR';
  return question.class !== 'IN' || isTransfer ? 'REFUSED' : undefined;
}

function responseTo(query: Query, rcode: Rcode): Packet & { flags: number; additionals: Answer[] } {
  const { edns, flags, id, question } = query;
  const echoed = flags & (OPCODE_MASK | dns.RECURSION_DESIRED);
  const authority = rcode === 'NOERROR' || rcode === 'NXDOMAIN' ? dns.AUTHORITATIVE_ANSWER : 0;
  return {
    type: 'response',
    id,
    flags: echoed | authority | (RCODES[rcode] & 0xf),
    questions: question ? [question] : [],
    additionals: edns ? [{ ...OWN_EDNS, extendedRcode: RCODES[rcode] >> 4 }] : [],
  };
}

/** Many clients use only the first record. */
function rotated(records: Answer[]): Answer[] {
  return [...records.splice(Math.floor(Math.random() * records.length)), ...records];
}

function recordsWithin(bytes: number, ...sections: (readonly Answer[])[]): Answer[] {
  const records: Answer[] = [];
  for (const section of sections) {
    for (const record of section) {
      bytes -= dns.encodingLength({ answers: [record] }) - HEADER_BYTES;
      if (bytes < 0) return records;
      records.push(record);
    }
  }
  return records;
}

/** A query has one name of up to 255 bytes, and perhaps cookies and padding. */
export const QUERY_BYTES_MAX = 1232;
const HEADER_BYTES = 12;
/** Without EDNS. */
const PLAIN_UDP_BYTES_MAX = 512;
const RESPONSE_FLAG = 0x8000;
const OPCODE_MASK = 0x7800;
const RCODES = {
  NOERROR: 0,
  FORMERR: 1,
  SERVFAIL: 2,
  NXDOMAIN: 3,
  NOTIMP: 4,
  REFUSED: 5,
  BADVERS: 16,
} as const;
const OWN_EDNS: OptAnswer = {
  type: 'OPT',
  name: '.',
  udpPayloadSize: QUERY_BYTES_MAX,
  extendedRcode: 0,
  ednsVersion: 0,
  flags: 0,
  flag_do: false,
  options: [],
};
