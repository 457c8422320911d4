// Cost of one event, compared with flooding and transmit-limited gossip.
import { figureTable } from './bench-results.mjs';
import { bundled } from './files.mjs';
import { count } from './table.mjs';

const PAYLOAD_BYTES = 200;
const NODES = 1000;
const LOSSES = [0, 0.1];

/** Purposes of the sent bytes. */
const kinds = ['bodies', 'headers', 'envelopes', 'announcements', 'acknowledgements', 'fetches'];

function costOf(result) {
  const { disordered, gaps, lost } = result;
  if (lost + disordered + gaps > 0) throw new Error('events: not every node got all, in order');
  const parts = kinds.map((name) => result.bytes[name]);
  // The other methods use the same header. Gossip fills each packet with copies.
  const bodies = result.eagerPerDelivery + result.againPerDelivery;
  const eventBytes = PAYLOAD_BYTES + result.bytes.headers / bodies;
  const perPacket = Math.floor(PACKET_BYTES / eventBytes);
  return {
    ...result,
    bytes: parts.reduce((sum, bytes) => sum + bytes, result.bytes.upkeep),
    floodingBytes: result.floodingCopiesPerNode * (eventBytes + ENVELOPE_BYTES),
    gossipBytes: result.gossipCopiesPerNode * (eventBytes + ENVELOPE_BYTES / perPacket),
  };
}

/** Copies, bytes and time, compared with the other two methods. */
export async function eventWays() {
  const { spreadEvents } = await bundled('bench/studies/event-spread.ts');
  const rows = LOSSES.flatMap((loss) => {
    const cost = costOf(spreadEvents({ nodes: NODES, loss, seed: 1 }));
    return [
      ['hearsay', cost.copiesPerNode, cost.bytes, cost.lastMs],
      ['flooding', cost.floodingCopiesPerNode, cost.floodingBytes, cost.floodingMs],
      ['transmit-limited gossip', cost.gossipCopiesPerNode, cost.gossipBytes, cost.gossipMs],
    ].map(([method, copies, bytes, ms]) => [
      method,
      percent(loss),
      copies.toFixed(2),
      `${whole(bytes)} B`,
      `${whole(ms)} ms`,
    ]);
  });
  return figureTable(['method', 'loss', 'copies', 'traffic', 'until all have it'], rows);
}

function whole(value) {
  return count(Math.round(value));
}

function percent(share) {
  return `${share * 100} %`;
}

/** Maximum payload of a packet, and the overhead counted for each. */
const PACKET_BYTES = 1360;
const ENVELOPE_BYTES = 40;
