// Cost of one event, compared with flooding and transmit-limited gossip.
import { compiled } from './files.mjs';
import { count, table } from './table.mjs';

const PAYLOAD_BYTES = 200;
const cases = [0, 0.1].flatMap((loss) => [10, 100, 1000].map((nodes) => ({ loss, nodes })));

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
    parts,
    bytes: parts.reduce((sum, bytes) => sum + bytes, result.bytes.upkeep),
    floodingBytes: result.floodingCopiesPerNode * (eventBytes + ENVELOPE_BYTES),
    gossipBytes: result.gossipCopiesPerNode * (eventBytes + ENVELOPE_BYTES / perPacket),
  };
}

/** Copies, bytes and time, compared with the other two methods. */
export async function eventWays() {
  const { spreadEvents } = await compiled('entries/lab.js');
  const costs = cases.map((what) => costOf(spreadEvents({ ...what, seed: 1 })));
  const rows = costs.map((cost) => [
    count(cost.nodes),
    percent(cost.loss),
    ...[
      [cost.copiesPerNode, cost.bytes, cost.lastMs],
      [cost.floodingCopiesPerNode, cost.floodingBytes, cost.floodingMs],
      [cost.gossipCopiesPerNode, cost.gossipBytes, cost.gossipMs],
    ].map(([copies, bytes, ms]) => `${copies.toFixed(2)}, ${whole(bytes)} B, ${whole(ms)} ms`),
  ]);
  return table(['nodes', 'loss', 'hearsay', 'flooding', 'transmit-limited'], rows, {
    right: [true, true],
  });
}

/** Cost of an event at higher rates, when several share a packet. */
export async function eventRates() {
  const { spreadEvents } = await compiled('entries/lab.js');
  const rows = [1000, 100, 10, 1].map((intervalMs) => {
    const events = Math.max(400, 4000 / intervalMs);
    const cost = costOf(spreadEvents({ nodes: 100, intervalMs, events, seed: 1 }));
    const { bytes, copiesPerNode, lastMs, parts } = cost;
    const shares = [...parts.slice(0, 5), bytes].map(whole);
    return [count(1000 / intervalMs), copiesPerNode.toFixed(2), ...shares, `${whole(lastMs)} ms`];
  });
  const names = kinds.slice(0, 5);
  const heads = ['events/s', 'copies', ...names, 'total', 'last node'];
  return table(heads, rows, { right: heads.map(() => true) });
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
