// Rumor mongering: Demers et al., "Epidemic Algorithms for Replicated Database Maintenance" (1987).
// A node repeats a fresh rumor for a few rounds. After that the rumor is stale: remembered, but no
// longer sent. This is cheap, but a node that nobody picks never hears it. The search reports that
// as a bug, and real systems add anti-entropy. See feedback.mjs for another way to stop.
//
//   hearsay sim run --design rumor.mjs --nodes 200
//   hearsay sim run --design rumor.mjs --nodes 200 --set rounds=6

/** @type {import('hearsay/lab').LabProgram} */
export default function gossiper(node, { fanout = 1, intervalMs = 500, rounds = 3 }) {
  const known = new Map();

  function hear(rumor) {
    if (known.has(rumor.key) && !isNewer(rumor, known.get(rumor.key).rumor)) return;
    known.set(rumor.key, { rumor, roundsLeft: rounds });
  }

  node.every(intervalMs, () => {
    for (const [key, news] of known) {
      if (news.roundsLeft === 0) continue;
      for (const peer of node.pick(node.peers, fanout)) node.send(peer, news.rumor);
      if (--news.roundsLeft === 0) node.log(`stops spreading ${key}`);
    }
  });

  return {
    receive: hear,
    write: (key, value) => hear({ type: 'rumor', key, value, writtenAt: node.now }),
    values: () => Object.fromEntries([...known].map(([key, { rumor }]) => [key, rumor.value])),
    state: () => Object.fromEntries([...known].map(([key, news]) => [key, rowOf(news)])),
  };
}

// `sim converge` writes one value at n0. Runs in which the rumor misses a node never finish.
export function done({ states, writes }) {
  return writes.length > 0 && Object.values(states).every((known) => writes[0].key in known);
}

function rowOf({ rumor, roundsLeft }) {
  return { value: rumor.value, status: roundsLeft > 0 ? 'fresh' : 'stale', roundsLeft };
}

function isNewer(a, b) {
  return a.writtenAt === b.writtenAt ? a.value > b.value : a.writtenAt > b.writtenAt;
}
