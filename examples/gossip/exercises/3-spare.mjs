// Exercise 3. This agent spares messages: it stops gossiping to the dead.
//
//   hearsay sim search --design 3-spare.mjs

export default function agent(node, { fanout = 2, intervalMs = 500, deadMs = 10_000 }) {
  const table = new Map();
  const isDead = (name) => table.has(name) && node.now - table.get(name).seenAt > deadMs;

  node.every(intervalMs, () => {
    table.set(node.name, { heartbeat: Math.floor(node.now), seenAt: node.now });
    const rows = [...table].map(([name, { heartbeat }]) => [name, heartbeat]);
    const living = node.peers.filter((name) => !isDead(name));
    for (const peer of node.pick(living, fanout)) node.send(peer, rows);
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
