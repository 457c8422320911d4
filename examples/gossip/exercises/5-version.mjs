// Exercise 5. This replica has a simple rule: the higher version wins.
//
//   hearsay sim search --design 5-version.mjs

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
      merge({ key, value, version: (records.get(key)?.version ?? 0) + 1 });
    },
    values: () => Object.fromEntries([...records].map(([key, { value }]) => [key, value])),
  };
}

function isNewer(a, b) {
  return a.version > b.version;
}
