// The classic gossip agent, after van Renesse, Minsky and Hayden (1998).
// Each node counts heartbeats, and sends its table of all heartbeats to a few others.
// A member whose heartbeat stands still becomes suspect, then dead, and is then removed.
//
//   hearsay sim converge --classic --design heartbeat.mjs
//   hearsay playground --open --design heartbeat.mjs

/** @type {import('hearsay/lab').GossipProgram} */
export default function agent(node, options) {
  const { fanout = 3, intervalMs = 500 } = options;
  const { suspectMs = 5000, deadMs = 10_000, removeMs = 15_000 } = options;

  // A restarted node counts from 0 again. Its later incarnation wins against the old count.
  // This relies on the clock: `sim search --faults clock` shows what happens if it goes back.
  const own = { incarnation: Math.floor(node.now), heartbeat: 1, seenAt: node.now };
  const table = new Map([[node.name, own]]);

  // Two contacts are enough for a start. Gossip brings the others.
  for (const name of node.pick(node.peers, 2)) {
    table.set(name, { incarnation: 0, heartbeat: 0, seenAt: node.now });
  }

  // The row of a removed member stays as a tombstone, so old gossip cannot bring it back.
  function statusOf(name) {
    const silenceMs = node.now - (table.get(name)?.seenAt ?? -Infinity);
    if (silenceMs >= removeMs) return 'removed';
    if (silenceMs >= deadMs) return 'dead';
    return silenceMs >= suspectMs ? 'suspect' : 'alive';
  }

  const isLive = (name) => ['alive', 'suspect'].includes(statusOf(name));

  node.every(intervalMs, () => {
    own.heartbeat++;
    own.seenAt = node.now;

    const rows = [...table]
      .filter(([name]) => isLive(name))
      .map(([name, { incarnation, heartbeat }]) => [name, incarnation, heartbeat]);
    const others = [...new Set([...node.peers, ...table.keys()])].filter((n) => n !== node.name);
    for (const name of node.pick(others.filter(isLive), fanout)) node.send(name, rows);

    // A silent member may only be cut off. Without this message, a partition would never heal.
    const silent = others.filter((name) => !isLive(name));
    for (const name of node.pick(silent, 1)) node.send(name, rows);
  });

  return {
    receive(rows) {
      for (const [name, incarnation, heartbeat] of rows) {
        const row = { incarnation, heartbeat, seenAt: node.now };
        if (name !== node.name && isNewer(row, table.get(name))) table.set(name, row);
      }
    },

    // This runs after every message. With many keys, a loop is far faster than Object.fromEntries.
    members() {
      const statuses = {};
      for (const name of table.keys()) {
        const status = statusOf(name);
        if (status !== 'removed') statuses[name] = status;
      }
      return statuses;
    },
  };
}

function isNewer(row, known) {
  if (known === undefined) return true;
  if (row.incarnation !== known.incarnation) return row.incarnation > known.incarnation;
  return row.heartbeat > known.heartbeat;
}
