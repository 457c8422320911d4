// Push-sum: Kempe, Dobra and Gehrke, "Gossip-Based Computation of Aggregate Information" (2003).
// Every round, each node sends half of its sum and half of its weight to a random peer. Their ratio
// approaches the average: in O(log n) rounds on a full mesh, O(n) on a grid and O(n²) on a ring.
//
//   hearsay sim converge --design push-sum.mjs --nodes 16,36,64 --topology ring,grid,full

/** @type {import('hearsay/lab').LabProgram} */
export default function pushSum(node, { intervalMs = 500 }) {
  let sum = node.index;
  let weight = 1;

  node.every(intervalMs, () => {
    for (const peer of node.pickPeers(1)) {
      sum /= 2;
      weight /= 2;
      node.send(peer, { sum, weight });
    }
  });

  return {
    receive(message) {
      sum += message.sum;
      weight += message.weight;
    },

    state: () => ({ estimate: sum / weight }),
  };
}

// The nodes start with 0, 1, …, n - 1. The error is that of the worst estimate.
export function measure({ states }) {
  const estimates = Object.values(states).map(({ estimate }) => estimate);
  const average = (estimates.length - 1) / 2;
  const error = estimates.reduce((max, one) => Math.max(max, Math.abs(one - average)), 0);
  return { relativeError: error / (average || 1) };
}

export function done(world) {
  return measure(world).relativeError <= 0.01;
}

export function check(world) {
  if (world.isFinal && !done(world)) throw new Error('an estimate is off by more than 1%');
}

// A lost message takes its share of the sum with it. Try the search with `--faults loss`.
export const faults = ['pause', 'reordering'];
