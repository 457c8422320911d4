// SWIM: Das, Gupta and Motivala, "Scalable Weakly-consistent Infection-style Process Group
// Membership Protocol" (2002). Each node pings one member per round. If there is no ack, it asks
// others to try, and only then suspects the member. A suspect that doesn't refute is declared dead.
//
//   hearsay sim detect --design swim.mjs
//   hearsay sim search --design swim.mjs --strict

const PRECEDENCE = { alive: 0, suspect: 1, dead: 2 };
const PIGGYBACK_MAX = 6;

/** @type {import('hearsay/lab').LabProgram} */
export default function swim(node, { intervalMs = 500, helpers = 3, suspectMs = 5000 }) {
  const { table, merge, send } = disseminator(node, suspectMs);
  const onAck = new Map();
  let lastId = 0;
  let probeOrder = [];

  const others = () =>
    [...new Set([...node.peers, ...table.keys()])].filter((n) => n !== node.name);
  const isLive = (name) => table.has(name) && table.get(name).status !== 'dead';

  function request(to, message, callback) {
    const id = ++lastId;
    onAck.set(id, callback);
    node.after(intervalMs, () => onAck.delete(id));
    send(to, { ...message, id });
  }

  function probe(target) {
    const probed = table.get(target);
    let isAcked = false;
    const acknowledge = () => (isAcked = true);
    request(target, { type: 'ping' }, acknowledge);

    node.after(intervalMs / 3, () => {
      if (isAcked) return;
      const candidates = others().filter((name) => name !== target && isLive(name));
      for (const helper of node.pick(candidates, helpers)) {
        request(helper, { type: 'ping-req', target }, acknowledge);
      }
    });
    node.after(intervalMs, () => {
      if (!isAcked) merge({ ...probed, status: 'suspect' });
    });
  }

  node.every(intervalMs, () => {
    // A shuffled round-robin bounds the time until a crashed member is probed.
    if (probeOrder.length === 0) probeOrder = node.pick(others().filter(isLive), node.count);
    if (probeOrder.length > 0) probe(probeOrder.pop());

    // Not in the paper: ping one unknown or dead member, to join and to recover from partitions.
    const missing = others().filter((name) => !isLive(name));
    for (const name of node.pick(missing, 1)) send(name, { type: 'ping' });
  });

  return {
    receive({ type, id, target, updates }, from) {
      updates.forEach(merge);
      const reply = () => send(from, { type: 'ack', id });
      if (type === 'ping') reply();
      if (type === 'ping-req') request(target, { type: 'ping' }, reply);
      if (type === 'ack') onAck.get(id)?.();
    },

    members: () => Object.fromEntries([...table].map(([name, { status }]) => [name, status])),
  };
}

// The other half of SWIM: it keeps the member table and spreads the changes.
function disseminator(node, suspectMs) {
  const table = new Map([[node.name, { name: node.name, status: 'alive', incarnation: 0 }]]);
  const sendsLeft = new Map(); // How many more messages will carry each member's latest update.

  function merge(update) {
    const { name, status, incarnation } = update;
    if (!overrides(update, table.get(name))) return;
    if (name === node.name && status !== 'alive') {
      // Refute it. Only the member itself may increase its incarnation.
      return merge({ name, status: 'alive', incarnation: incarnation + 1 });
    }
    table.set(name, update);
    sendsLeft.set(name, 3 * Math.ceil(Math.log2(node.count)));
    // After a refutation, this incarnation is outdated and the timer has no effect.
    if (status === 'suspect') node.after(suspectMs, () => merge({ ...update, status: 'dead' }));
  }

  // Updates are piggybacked on the probes, newest first, so they cost no extra messages.
  function send(to, message) {
    const pending = [...sendsLeft].filter(([, left]) => left > 0);
    const news = pending.sort((a, b) => b[1] - a[1]).slice(0, PIGGYBACK_MAX);
    for (const [name, left] of news) sendsLeft.set(name, left - 1);
    // Always include both ends, so a member that missed its own death can still refute it.
    const names = new Set([node.name, to, ...news.map(([name]) => name)]);
    node.send(to, { ...message, updates: [...names].flatMap((name) => table.get(name) ?? []) });
  }

  return { table, merge, send };
}

function overrides(update, known) {
  if (known === undefined) return true;
  if (update.incarnation !== known.incarnation) return update.incarnation > known.incarnation;
  return PRECEDENCE[update.status] > PRECEDENCE[known.status];
}
