// Flooding, as in the broadcast chapter of Kingsbury's Maelstrom guide. A node forwards each new
// record to all its neighbors except the sender, so the topology determines cost and latency.
// Half of Maelstrom's operations are reads: halve the messages per write to compare with it.
//
//   hearsay sim run --design flood.mjs --nodes 25 --topology line,grid,tree \
//     --latency 100ms --rate 10 --rounds 20
//   hearsay sim converge --design flood.mjs --nodes 25,100 --topology line,grid,tree

/** @type {import('hearsay/lab').LabProgram} */
export default function flood(node) {
  const records = new Map();

  function forward(record, from) {
    if (!isNewer(record, records.get(record.key))) return;
    records.set(record.key, record);
    for (const peer of node.peers) if (peer !== from) node.send(peer, record);
  }

  return {
    receive: forward,
    write: (key, value) => forward({ type: 'broadcast', key, value, writtenAt: node.now }),
    values: () => Object.fromEntries([...records].map(([key, { value }]) => [key, value])),
  };
}

// There are no retries, so a node never catches up after a lost message or a restart.
export const faults = ['crash', 'pause', 'reordering', 'duplicate'];

function isNewer(record, known) {
  if (known === undefined) return true;
  if (record.writtenAt !== known.writtenAt) return record.writtenAt > known.writtenAt;
  return record.value > known.value;
}
