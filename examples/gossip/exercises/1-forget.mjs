// Exercise 1. This agent keeps its table small: it forgets a dead member at once.
//
//   hearsay sim search --design 1-forget.mjs

export default function agent(node, { fanout = 2, intervalMs = 500, deadMs = 10_000 }) {
  const table = new Map();
  const isDead = (name) => table.has(name) && node.now - table.get(name).seenAt > deadMs;

  node.every(intervalMs, () => {
    table.set(node.name, { heartbeat: Math.floor(node.now), seenAt: node.now });
    for (const name of table.keys()) if (isDead(name)) table.delete(name);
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
    members: () => Object.fromEntries([...table.keys()].map((name) => [name, 'alive'])),
  };
}
