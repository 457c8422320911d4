// Replicas that agree by anti-entropy, after Demers and others (1987).
// Each record has a key, a value and a version. In each round, a node compares its records with
// those of a random other. It can push what the other lacks, pull what it lacks itself, or do both.
//
//   hearsay sim converge --design replicas.mjs --nodes 16,64 --topology ring,grid,full
//   hearsay sim run --design replicas.mjs --mode pull
//   hearsay sim sweep --design replicas.mjs --vary set.mode=push,pull,push-pull

/** @type {import('hearsay/lab').GossipProgram} */
export default function replica(node, { fanout = 1, intervalMs = 500, mode = 'push-pull' }) {
  if (!['push', 'pull', 'push-pull'].includes(mode)) throw new Error(`there is no mode ${mode}`);
  const records = new Map();

  // A digest has the version of each key, without the values, so it is small.
  const digest = () => [...records].map(([key, { version }]) => [key, version]);

  node.every(intervalMs, () => {
    const message = { type: 'digest', versions: digest() };
    for (const peer of node.pick(node.peers, fanout)) node.send(peer, message);
  });

  function compare(theirs, from) {
    const ours = new Map(digest());
    const newerKeys = (a, b) => [...a.keys()].filter((key) => isNewer(a.get(key), b.get(key)));

    // The sender pulls, so it gets what is newer here.
    if (mode !== 'push') sendRecords(from, newerKeys(ours, theirs));

    // The sender pushes, so it must hear what is wanted here.
    const keys = newerKeys(theirs, ours);
    if (mode !== 'pull' && keys.length > 0) node.send(from, { type: 'request', keys });
  }

  function sendRecords(to, keys) {
    const found = keys.flatMap((key) => records.get(key) ?? []);
    if (found.length > 0) node.send(to, { type: 'records', records: found });
  }

  function merge(record) {
    if (isNewer(record.version, records.get(record.key)?.version)) records.set(record.key, record);
  }

  return {
    receive(message, from) {
      if (message.type === 'digest') compare(new Map(message.versions), from);
      if (message.type === 'request') sendRecords(from, message.keys);
      if (message.type === 'records') message.records.forEach(merge);
    },

    write(key, value) {
      // Two writes can get the same count. Then a random number decides, alike at all nodes.
      const [count] = records.get(key)?.version ?? [0];
      merge({ key, value, version: [count + 1, Math.floor(node.random() * 1e9)] });
    },

    values: () => Object.fromEntries([...records].map(([key, { value }]) => [key, value])),
  };
}

function isNewer([count, lot], [otherCount, otherLot] = [0, 0]) {
  return count === otherCount ? lot > otherLot : count > otherCount;
}
