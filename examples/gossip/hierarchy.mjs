// Hierarchical gossip compared with flat gossip. Every round, each node exchanges records with one
// partner: its parent in a tree, or a random peer. At 341 nodes, both are about equally fast. In
// the tree, a node only ever talks to five others, but every parent is a single point of failure.
// For a fault-tolerant hierarchy, see van Renesse, Birman and Vogels, "Astrolabe" (2003).
//
//   hearsay sim sweep --design hierarchy.mjs --vary layout=tree,flat \
//     --nodes 341 --rounds 20 --rate 2
//   hearsay sim converge --design hierarchy.mjs --nodes 21,85,341
//   hearsay playground --open --design hierarchy.mjs --topology tree

const CHILDREN = 4; // The same tree as `--topology tree`, with n0 at the root.

/** @type {import('hearsay/lab').LabProgram} */
export default function hierarchy(node, { intervalMs = 500, layout = 'tree' }) {
  if (!['tree', 'flat'].includes(layout)) throw new Error('layout must be tree or flat');
  const parent = node.index === 0 ? undefined : `n${Math.floor((node.index - 1) / CHILDREN)}`;
  const children = Array.from({ length: CHILDREN }, (_, i) => CHILDREN * node.index + i + 1);
  const links = children.filter((index) => index < node.count).map((index) => `n${index}`);
  if (parent !== undefined) links.push(parent);
  // If the topology lacks one of its links in the tree, a node gossips with random neighbors.
  const isInTree = layout === 'tree' && links.every((name) => node.peers.includes(name));
  const records = new Map();
  const contacts = new Set();
  let latencyMs = 0; // The longest that any record took to get here.

  const sendRecords = (to, type) => node.send(to, { type, records: [...records.values()] });

  function merge(record) {
    if (!isNewer(record, records.get(record.key))) return;
    records.set(record.key, record);
    latencyMs = Math.max(latencyMs, node.now - record.writtenAt);
  }

  node.every(intervalMs, () => {
    const partner = isInTree ? parent : node.pickPeers(1)[0];
    if (partner !== undefined) sendRecords(partner, 'push');
  });

  return {
    // Pushes carry news up the tree, and replies carry it down.
    receive(message, from) {
      contacts.add(from);
      if (message.type === 'push') sendRecords(from, 'reply');
      message.records.forEach(merge);
    },

    write: (key, value) => merge({ key, value, writtenAt: node.now }),
    values: () => Object.fromEntries([...records].map(([key, { value }]) => [key, value])),
    state: () => ({ latencyMs, contacts: contacts.size }),
  };
}

export function measure({ states }) {
  const maxOf = (key) => Object.values(states).reduce((max, state) => Math.max(max, state[key]), 0);
  return { latencyMaxMs: maxOf('latencyMs'), contactsMax: maxOf('contacts') };
}

// A parent that stays down cuts off its subtree. Only the flat layout passes `--faults crash`.
export const faults = ['loss', 'restart', 'partition', 'pause', 'reordering', 'link'];

function isNewer(record, known) {
  if (known === undefined) return true;
  if (record.writtenAt !== known.writtenAt) return record.writtenAt > known.writtenAt;
  return record.value > known.value;
}
