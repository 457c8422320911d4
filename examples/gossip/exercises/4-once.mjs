// Exercise 4. This replica is fast and quiet: it sends each value once, to all others.
//
//   hearsay sim search --design 4-once.mjs

export default function replica(node) {
  const records = new Map();

  function merge(record) {
    const known = records.get(record.key);
    if (known === undefined || isNewer(record, known)) records.set(record.key, record);
  }

  return {
    receive: (list) => list.forEach(merge),
    write(key, value) {
      merge({ key, value, version: (records.get(key)?.version ?? 0) + 1 });
      for (const peer of node.peers) node.send(peer, [records.get(key)]);
    },
    values: () => Object.fromEntries([...records].map(([key, { value }]) => [key, value])),
  };
}

function isNewer(a, b) {
  return a.version === b.version ? a.value > b.value : a.version > b.version;
}
