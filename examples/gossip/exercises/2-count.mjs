// Exercise 2. This agent needs no clock for its heartbeats: it counts them from 0.
//
//   hearsay sim search --design 2-count.mjs

export default function agent(node, { fanout = 2, intervalMs = 500, deadMs = 10_000 }) {
  const table = new Map();
  const isDead = (name) => table.has(name) && node.now - table.get(name).seenAt > deadMs;
  let count = 0;

  node.every(intervalMs, () => {
    table.set(node.name, { heartbeat: ++count, seenAt: node.now });
    const rows = [...table].map(([name, { heartbeat }]) => [name, heartbeat]);
    for (const peer of node.pick(node.peers, fanout)) node.send(peer, rows);
  });

  return {
    receive(rows) {
      for (const [name, heartbeat] of rows) {
        const isNews = !table.has(name) || heartbeat > table.get(name).heartbeat;
        if (isNews) table.set(name, { heartbeat, seenAt: node.now });
      }
    },
    members: () =>
      Object.fromEntries([...table.keys()].map((name) => [name, isDead(name) ? 'dead' : 'alive'])),
  };
}
