// Exercise 6. This replica is right. But it sends its whole table in each round.
//
//   hearsay sim run --design 6-table.mjs

export default function replica(node, { fanout = 1, intervalMs = 500 }) {
  const records = new Map();

  function merge(record) {
    const known = records.get(record.key);
    if (known === undefined || isNewer(record, known)) records.set(record.key, record);
  }

  node.every(intervalMs, () => {
    for (const peer of node.pick(node.peers, fanout)) node.send(peer, [...records.values()]);
  });

  return {
    receive: (list) => list.forEach(merge),
    write(key, value) {
      // The random fraction keeps two writes from having the same version.
      const version = Math.floor(records.get(key)?.version ?? 0) + 1 + node.random();
      merge({ key, value, version });
    },
    values: () => Object.fromEntries([...records].map(([key, { value }]) => [key, value])),
  };
}

function isNewer(a, b) {
  return a.version > b.version;
}
