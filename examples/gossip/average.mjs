// Pairwise averaging: Jelasity, Montresor and Babaoglu, "Gossip-based Aggregation in Large Dynamic
// Networks" (2005). Every round, each node averages its value with a random peer's. The variance
// shrinks by a factor of about 0.3 per round, regardless of the size of the network.
//
//   hearsay sim run --design average.mjs --nodes 1000 --rounds 20 --latency 1ms
//   hearsay sim converge --design average.mjs --nodes 16,64,256 --topology grid,full
//   hearsay sim search --design average.mjs

/** @type {import('hearsay/lab').LabProgram} */
export default function average(node, { intervalMs = 500 }) {
  const initial = node.index;
  let value = initial;

  node.every(intervalMs, () => {
    for (const peer of node.pickPeers(1)) node.send(peer, { type: 'offer', value });
  });

  return {
    // One side gains exactly what the other loses, so overlapping exchanges preserve the sum.
    receive(message, from) {
      if (message.type === 'offer') {
        const amount = (value - message.value) / 2;
        value -= amount;
        node.send(from, { type: 'transfer', amount });
      }
      if (message.type === 'transfer') value += message.amount;
    },

    state: () => ({ initial, value }),
  };
}

export function measure({ states, round }) {
  const nodes = Object.values(states);
  const values = nodes.map(({ value }) => value);
  const variance = varianceOf(values);
  const remaining = variance / (varianceOf(nodes.map(({ initial }) => initial)) || 1);
  // The factor per round is the geometric mean over all rounds so far.
  return { variance, factor: round === 0 ? 1 : remaining ** (1 / round), mean: meanOf(values) };
}

// `sim converge` reports the first round in which every node is within 1% of the true average.
export function done({ states }) {
  const nodes = Object.values(states);
  const expected = meanOf(nodes.map(({ initial }) => initial));
  return nodes.every(({ value }) => Math.abs(value - expected) <= expected / 100);
}

// Agreeing isn't enough: every node must end up within 1% of the true average.
export function check({ states, isFinal }) {
  if (!isFinal) return;
  const expected = meanOf(Object.values(states).map(({ initial }) => initial));
  for (const [name, { value }] of Object.entries(states)) {
    if (Math.abs(value - expected) > expected / 100) {
      throw new Error(`${name} has ${value.toFixed(3)}, but the average is ${expected}`);
    }
  }
}

// The protocol only tolerates delays. A lost transfer or a crash changes the sum permanently,
// which is why the paper restarts it periodically. Try the search with `--faults loss`.
export const faults = ['pause', 'reordering'];

function meanOf(numbers) {
  return numbers.reduce((sum, number) => sum + number, 0) / numbers.length;
}

function varianceOf(numbers) {
  const mean = meanOf(numbers);
  return meanOf(numbers.map((number) => (number - mean) ** 2));
}
