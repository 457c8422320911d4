/** Gossip of Cassandra: the request for all states, and the answer. */
import { type Address, ByteReader, ByteWriter } from '../../../core/index.ts';
import { readEndpoint, readJavaText, writeJavaText } from './fields.ts';

/** State of one node, as another one knows it. */
export interface NodeGossip {
  readonly address: Address;
  /** Start time of the process in seconds since 1970. */
  readonly generation: number;
  /** Rises by at least 1 in each second in which the node runs. */
  readonly heartbeat: number;
  /** Texts that the node has set. They are missing while it starts. */
  readonly facts: Readonly<Record<string, string>>;
}

/** Names of the facts by their numbers on the wire. The others, such as tokens, are skipped. */
const FACTS: Readonly<Record<number, string>> = {
  0: 'status',
  3: 'dc',
  4: 'rack',
  5: 'version',
  12: 'hostId',
  17: 'statusWithPort',
};

/** Encodes a list of versions without entries. The answer then has all states. */
export function encodeEmptySyn(cluster: string, partitioner: string): Uint8Array {
  const to = new ByteWriter();
  writeJavaText(to, cluster);
  writeJavaText(to, `org.apache.cassandra.dht.${partitioner}`);
  to.u32(0);
  return to.view();
}

/** Returns undefined if the data is not valid. */
export function decodeAck(data: Uint8Array): readonly NodeGossip[] | undefined {
  const from = new ByteReader(data);
  // Versions that the node requests. It requests none from an observer.
  for (let count = from.u32(); count > 0 && from.ok; count--) {
    readEndpoint(from);
    from.bytes(8);
  }
  const states: NodeGossip[] = [];
  const count = from.u32();
  if (count > ENDPOINTS_MAX) from.fail();
  while (states.length < count && from.ok) states.push(readState(from));
  return from.ok && from.left === 0 ? states : undefined;
}

/** Ten times the size of the largest clusters that are known. */
const ENDPOINTS_MAX = 20_000;

function readState(from: ByteReader): NodeGossip {
  const address = readEndpoint(from);
  const generation = from.u32();
  const heartbeat = from.u32();
  const facts: Record<string, string> = {};
  for (let count = from.u32(); count > 0 && from.ok; count--) {
    const fact = FACTS[from.u32()];
    if (fact === undefined) from.bytes(from.u16());
    else facts[fact] = readJavaText(from);
    from.u32(); // Version of this state.
  }
  return { address, generation, heartbeat, facts };
}
