// A rumor that stops: rumor mongering, after Demers and others (1987).
// A node repeats news for a few rounds, and is then silent. That is cheap, but a node that nobody
// picks never hears it. So the search finds a fault here, and real systems add anti-entropy.
//
//   npx hearsay sim run --design rumor.mjs --nodes 200
//   npx hearsay sim run --design rumor.mjs --nodes 200 --set rounds=6

/** @type {import('hearsay/lab').GossipProgram} */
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
  };
}

function isNewer(a, b) {
  return a.writtenAt === b.writtenAt ? a.value > b.value : a.writtenAt > b.writtenAt;
}
