import type { Accusation, ProbeFailure } from '../../membership/members/accusation.ts';
import { durationText } from '../../core/quantity-text.ts';
import { KEY, LOCK, SERVICE, VALUE } from './demo-messages.ts';
import { groupByResult, probeResultGroups, side, type ResultGroups } from './demo-texts.ts';
import type { ProbePath } from '../../membership/contract/events.ts';

const RESULTS: Readonly<Record<ProbeFailure | 'nothing', string>> = {
  silence: 'got no reply',
  refused: 'got "connection refused"',
  gone: 'reached another instance',
  nothing: 'had no result yet',
};

function resultText(all: ResultGroups): string {
  return all
    .map(([result, names]) => ` ${names.join(', ')} ${RESULTS[result ?? 'nothing']}.`)
    .join('');
}

const times = (count: number): string => (count === 1 ? 'once' : `${count} times`);

export const english = {
  duration: durationText,
  title: (nodes: number) => `hearsay: a cluster of ${nodes} processes on this machine`,
  /** Title above the names of the rows. */
  rowLabel: 'node, and its view of',
  sent: 'sends',
  process: 'process',
  legend: { alive: 'alive', suspect: 'suspect', dead: 'dead', unknown: 'unknown' },
  history: 'History',
  dashboard: (url: string) => `Dashboard: ${url}  Ctrl-C stops the demo.`,
  running: (count: number) =>
    `${count} processes are still running. Kill, restart or partition them here:`,
  more: (rows: number) => `… and ${rows} more`,
  gone: 'not running',
  starting: 'starting',
  /** Below the table. */
  facts: {
    value: (have: number, of: number) => `Value: ${have} of ${of} nodes have it`,
    cache: (loads: number | null) =>
      `Cache: ${loads === null ? 'empty' : `loaded ${times(loads)}`}`,
    service: (healthy: number, of: number) => `Service: ${healthy} of ${of} are healthy`,
    lock: (holder = 'no node') => `Lock: ${holder} holds it`,
  },
  headline: {
    starting: (nodes: number) =>
      `${nodes} processes start up and discover each other on this machine.`,
    joining: (know: number, nodes: number) =>
      `${know} of ${nodes} nodes have found all the others.`,
    converged: (after: string) => `All nodes know each other, ${after} after startup.`,
    idle: 'All nodes know each other. They send pings to detect failures.',
    killed: (name: string, ago: string) =>
      `${name} was killed ${ago} ago. No other node has noticed yet.`,
    suspected: (name: string, by: number, of: number) =>
      `${name} is suspected: ${by} of ${of} nodes know.`,
    spreading: (name: string, by: number, of: number) =>
      `${name} is declared dead: ${by} of ${of} nodes know.`,
    dead: (name: string, after: string) =>
      `All others know that ${name} is dead, ${after} after the kill.`,
    restarting: (name: string) => `${name} restarts as a new instance with the same name.`,
    rejoined: (name: string, after: string) => `${name} is back. All nodes see it after ${after}.`,
    split: (by: number, of: number) =>
      `The network is partitioned. ${by} of ${of} nodes list the other side as dead.`,
    separated: (ours: readonly string[], theirs: readonly string[]) =>
      `There are two clusters now: ${side(ours)} and ${side(theirs)}.`,
    healing: (know: number, nodes: number) =>
      `The partition has healed. ${know} of ${nodes} nodes have found all the others.`,
    reunited: (after: string) => `One cluster again, ${after} after the partition healed.`,
  },
  next: {
    joining: 'They exchange their member lists.',
    lock: 'Next: one node gets the lock, and the others wait in line.',
    write: (name: string) => `Next: ${name} writes a value into the shared map.`,
    read: 'Next: several nodes ask the cache for the same missing key at once.',
    break: (name: string) => `Next: the web server on ${name} starts failing its health check.`,
    kill: (name: string, seconds: number) =>
      `In ${seconds} s the demo kills ${name}, which holds the lock.`,
    killed: 'Next: a ping to it gets no reply, and other nodes try indirect pings.',
    suspected: (name: string) => `Next: ${name} could refute the suspicion now if it were alive.`,
    spreading: 'Next: gossip spreads the update.',
    dead: (name: string, seconds: number) => `In ${seconds} s the demo restarts ${name}.`,
    restarting: 'Next: the new instance replaces the dead one in every member list.',
    split: (seconds: number) => `In ${seconds} s the demo partitions the network.`,
    halves: 'Next: pings across the partition fail. The smaller side waits longer.',
    heal: (seconds: number) => `In ${seconds} s the partition heals.`,
    healing: 'Next: a node retries a dead member, and gossip spreads its reply.',
    /** After the last step. */
    yours: 'Now kill, restart or partition nodes on the dashboard.',
  },
  event: {
    up: (name: string, pid: number) => `${name} has joined (process ${pid}).`,
    allUp: (nodes: number, after: string) => `All ${nodes} processes have joined after ${after}.`,
    converged: (after: string) => `All nodes know each other, ${after} after startup.`,
    killed: (name: string) => `${name} is killed (SIGKILL).`,
    spread: (name: string, after: string) =>
      `${name} writes ${KEY}=${VALUE}. All nodes have it after ${after}.`,
    loaded: (nodes: number, loads: number) =>
      `${nodes} nodes read the same cache key. It is loaded ${times(loads)}.`,
    unlisted: (name: string, after: string) =>
      `The service "${SERVICE}" fails on ${name}. All nodes avoid it after ${after}.`,
    locked: (name: string) => `${name} holds the lock "${LOCK}".`,
    unlocked: (name: string) => `${name} gives up the lock because its lease is expiring.`,
    lockPassed: (from: string, to: string, after: string) =>
      `The lock passes from ${from} to ${to}, ${after} after the kill.`,
    ended: (name: string) => `${name} exited, but the demo did not kill it.`,
    suspected: (accuser: string, name: string, path: ProbePath) =>
      `${accuser} suspects ${name}: no reply within ${Math.round(path.tookMs)} ms.` +
      resultText(probeResultGroups(accuser, path)),
    declaredDead: (by: string, name: string, accusers: readonly Accusation[]) =>
      `${by} declares ${name} dead.${resultText(groupByResult(accusers))}`,
    deathKnown: (name: string, others: number, after: string) =>
      `All ${others} others know that ${name} is dead, ${after} after the kill.`,
    restarted: (name: string) => `${name} is restarted.`,
    rejoined: (name: string, after: string) =>
      `All nodes see the new instance of ${name} after ${after}.`,
    refuted: (name: string) => `${name} refutes the suspicion.`,
    cut: (ours: readonly string[], theirs: readonly string[]) =>
      `The network is partitioned: ${side(ours)} | ${side(theirs)}.`,
    rejects: 'The partition rejects connections, so live nodes appear to have crashed.',
    lost: (after: string) => `Each side lists the other as suspect or dead after ${after}.`,
    late: (text: string) => `Late effect of the partition: ${text}`,
    separated: (after: string) => `Each side lists the other as dead after ${after}.`,
    healed: 'The partition heals.',
    reunited: (after: string) => `All nodes know each other again after ${after}.`,
  },
  summary: {
    converged: (nodes: number, after: string) =>
      `All ${nodes} nodes knew each other after ${after}.`,
    spread: (after: string) => `A value reached all nodes after ${after}.`,
    loaded: (loads: number) => `A cached value that several nodes read was loaded ${times(loads)}.`,
    unlisted: (after: string) => `All nodes stopped using a failing service after ${after}.`,
    lockPassed: (after: string) => `Another node took over the lock after ${after}.`,
    suspected: (after: string) => `The killed node was suspected after ${after}.`,
    detected: (after: string) => `All others knew it was dead after ${after}.`,
    rejoined: (after: string) => `Once restarted, it was visible to all nodes after ${after}.`,
    halves: (after: string) =>
      `During the partition, each side gave up on the other after ${after}.`,
    healed: (after: string) => `Once it healed, all nodes knew each other again after ${after}.`,
    loss: (percent: number) => `The demo dropped ${percent} % of the packets.`,
    falseSuspicions: (count: number) => `False suspicions outside the partition: ${count}.`,
    cost: (bytes: number) => `Recent traffic: each node sent ${bytes} bytes per second.`,
    failed: (step: string, seconds: number) =>
      `The demo stopped. A step took more than ${seconds} s: ${step}`,
  },
};

/** Texts of the demo in one language. */
export type DemoTexts = typeof english;
