// Rumor mongering with feedback and a counter: Demers et al., "Epidemic Algorithms for Replicated
// Database Maintenance" (1987). n0 starts a rumor, and each node spreads it until k peers in a row
// already knew it. The residue is the share of nodes that never hear it. Table 1 of the paper has
// 18%, 3.7% and 1.1% for k = 1, 2 and 3, at a traffic of 1.7, 3.3 and 4.5 rumors sent per node.
//
//   hearsay sim sweep --design feedback.mjs --vary k=1,2,3 --nodes 1000 --rounds 30 --runs 30

/** @type {import('hearsay/lab').LabProgram} */
export default function gossiper(node, { intervalMs = 500, k = 2 }) {
  let status = node.index === 0 ? 'infective' : 'susceptible';
  let knewAtRoundStart = false;
  let misses = 0;
  let sent = 0;

  // The paper's rounds are synchronous, whereas node.every() starts each node at a random offset.
  function startRound() {
    knewAtRoundStart = status !== 'susceptible';
    for (const peer of status === 'infective' ? node.pickPeers(1) : []) {
      node.send(peer, { type: 'rumor' });
      sent++;
    }
    node.after(intervalMs, startRound);
  }
  startRound();

  return {
    receive({ type, wasKnown }, from) {
      if (type === 'rumor') {
        node.send(from, { type: 'feedback', wasKnown: knewAtRoundStart });
        if (status === 'susceptible') status = 'infective';
      } else {
        misses = wasKnown ? misses + 1 : 0;
        if (misses >= k) status = 'removed';
      }
    },

    state: () => ({ status, sent }),
  };
}

export function measure({ states }) {
  const nodes = Object.values(states);
  const percent = (status) =>
    (100 * nodes.filter((n) => n.status === status).length) / nodes.length;
  return {
    residuePercent: percent('susceptible'),
    infectivePercent: percent('infective'),
    traffic: nodes.reduce((sum, { sent }) => sum + sent, 0) / nodes.length,
  };
}

// `sim converge` reports the round in which the rumor dies out.
export function done({ states }) {
  return Object.values(states).every(({ status }) => status !== 'infective');
}

// The rumor may miss some nodes, but it must die out, unless nobody is left to send feedback.
export function check({ states, isFinal }) {
  const names = Object.keys(states);
  if (!isFinal || names.length < 2) return;
  const spreader = names.find((name) => states[name].status === 'infective');
  if (spreader) throw new Error(`${spreader} is still spreading the rumor`);
}
