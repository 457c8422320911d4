// Peer sampling: Voulgaris, Gavidia and van Steen, "CYCLON: Inexpensive Membership Management for
// Unstructured P2P Overlays" (2005). Each node knows only a few others, its view. Every round, it
// swaps part of the view with its oldest entry. Crashed nodes drop out, and the in-degrees (how
// many views contain a node) cluster around the view size, more tightly than in a random graph.
//
//   hearsay sim run --design cyclon.mjs --nodes 1000 --rounds 50
//   hearsay sim search --design cyclon.mjs

/** @type {import('hearsay/lab').LabProgram} */
export default function cyclon(node, { intervalMs = 500, viewSize = 20, shuffleSize = 8 }) {
  const view = new Map(node.pickPeers(viewSize).map((name) => [name, 0])); // Name to age in rounds.
  let latest; // The latest shuffle that this node started.

  // New entries fill the empty slots first, then replace the entries that we sent.
  function merge(received, sent) {
    const replaceable = sent.map(([name]) => name).filter((name) => view.has(name));
    for (const [name, age] of received) {
      if (name === node.name || view.has(name)) continue;
      if (view.size >= viewSize) view.delete(replaceable.pop());
      if (view.size < viewSize) view.set(name, age);
    }
  }

  function takeOldest() {
    const [name] = [...view].reduce((a, b) => (b[1] > a[1] ? b : a));
    view.delete(name);
    return name;
  }

  node.every(intervalMs, () => {
    for (const [name, age] of view) view.set(name, age + 1);
    // Not in the paper: a node that is running out of entries sometimes rejoins through a random
    // peer. Otherwise, packet loss can split a tiny overlay permanently.
    const rejoins = view.size === 0 || (view.size < viewSize / 2 && node.random() < 0.1);
    const [peer] = rejoins ? node.pickPeers(1) : [takeOldest()];
    if (peer === undefined) return;
    latest = { peer, sent: node.pick(view, shuffleSize - 1) };
    node.send(peer, { type: 'shuffle', entries: [[node.name, 0], ...latest.sent] });
  });

  return {
    receive({ type, entries }, from) {
      if (type === 'reply') return merge(entries, from === latest?.peer ? latest.sent : []);
      const sent = node.pick(view, shuffleSize);
      node.send(from, { type: 'reply', entries: sent });
      merge(entries, sent);
    },

    state: () => ({ view: [...view.keys()], partner: latest?.peer ?? null }),
  };
}

// Round 0 is a random graph, so it serves as the baseline.
export function measure({ states }) {
  const counts = new Map();
  for (const { view } of Object.values(states)) {
    for (const name of view) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const degrees = Object.keys(states).map((name) => counts.get(name) ?? 0);
  const mean = meanOf(degrees);
  return {
    inDegreeStdDev: Math.sqrt(meanOf(degrees.map((degree) => (degree - mean) ** 2))),
    inDegreeMean: mean,
    inDegreeMin: degrees.reduce((a, b) => Math.min(a, b)),
    inDegreeMax: degrees.reduce((a, b) => Math.max(a, b)),
  };
}

export function check({ states, isFinal }) {
  for (const [name, { view }] of Object.entries(states)) {
    if (view.includes(name)) throw new Error(`${name} is in its own view`);
    const crashed = isFinal && view.find((peer) => !(peer in states));
    if (crashed) throw new Error(`${name} still links to ${crashed}, which has crashed`);
  }
  if (isFinal) checkConnected(states);
}

function checkConnected(states) {
  const links = new Map(Object.keys(states).map((name) => [name, []]));
  for (const [name, { view, partner }] of Object.entries(states)) {
    // While a shuffle is in flight, the link to the partner is in neither view.
    for (const peer of links.has(partner) ? [...view, partner] : view) {
      links.get(name).push(peer);
      links.get(peer).push(name);
    }
  }
  const [first, ...rest] = links.keys();
  const reached = new Set([first]);
  for (const name of reached) for (const peer of links.get(name)) reached.add(peer);
  const lost = rest.find((name) => !reached.has(name));
  if (lost) throw new Error(`the overlay has split: there is no path from ${first} to ${lost}`);
}

// Cyclon drops unresponsive peers, so the two sides of a long partition forget each other.
export const faults = ['loss', 'crash', 'restart', 'pause', 'reordering', 'link'];

function meanOf(numbers) {
  return numbers.reduce((sum, number) => sum + number, 0) / numbers.length;
}
