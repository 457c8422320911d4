import type { ProbeFailure } from '../../membership/members/accusation.ts';
import { durationText } from '../text/quantities.ts';
import {
  groupByResult,
  probeResultGroups,
  side,
  type DemoTexts,
  type ResultGroups,
} from './demo-texts.ts';

const RESULTS: Readonly<Record<ProbeFailure | 'nothing', string>> = {
  silence: 'No reply to',
  refused: 'Connection refused to',
  gone: 'Another instance replied to',
  nothing: 'No result yet from',
};

function resultText(all: ResultGroups): string {
  return all
    .map(([result, names]) => ` ${RESULTS[result ?? 'nothing']} ${names.join(', ')}.`)
    .join('');
}

export const english: DemoTexts = {
  duration: durationText,
  title: (nodes) => `hearsay: a cluster of ${nodes} processes on this machine`,
  rowLabel: 'node, and its view of',
  sent: 'sends',
  process: 'process',
  legend: { alive: 'alive', suspect: 'suspect', dead: 'dead', unknown: 'unknown' },
  history: 'History',
  dashboard: (url) => `Dashboard: ${url}  Ctrl-C ends the demo.`,
  more: (rows) => `… and ${rows} more`,
  gone: 'not running',
  starting: 'starting',
  headline: {
    starting: (nodes) => `${nodes} processes start. Each knows the address of one other.`,
    joining: (know, nodes) => `${know} of ${nodes} nodes know all others.`,
    converged: (after) => `All nodes know each other, ${after} after the first start.`,
    idle: 'All nodes know each other. They send pings to detect failures.',
    killed: (name, ago) => `${name} was killed ${ago} ago. No other node has noticed yet.`,
    suspected: (name, by, of) => `${name} is suspected: ${by} of ${of} nodes know.`,
    spreading: (name, by, of) => `${name} is declared dead: ${by} of ${of} nodes know.`,
    dead: (name, after) => `All others know that ${name} is dead, ${after} after the kill.`,
    restarting: (name) => `${name} is restarted: the same name, a new instance.`,
    rejoined: (name, after) => `${name} is back. All nodes know it after ${after}.`,
    split: (by, of) =>
      `The network is partitioned. ${by} of ${of} nodes list the other side as dead.`,
    separated: (ours, theirs) => `There are two clusters now: ${side(ours)} and ${side(theirs)}.`,
    healing: (know, nodes) => `The partition has ended. ${know} of ${nodes} nodes know all others.`,
    reunited: (after) => `One cluster again, ${after} after the end of the partition.`,
  },
  next: {
    joining: 'They exchange their member lists.',
    kill: (name, seconds) => `In ${seconds} s the demo kills ${name}, which cannot leave first.`,
    killed: 'Next: a ping to it gets no reply, and other nodes try indirect pings.',
    suspected: (name) => `Next: ${name} could refute the suspicion now if it were alive.`,
    spreading: 'Next: gossip spreads the update.',
    dead: (name, seconds) => `In ${seconds} s the demo restarts ${name}.`,
    restarting: 'Next: the new instance replaces the dead one in every member list.',
    split: (seconds) => `In ${seconds} s the demo partitions the network.`,
    halves: 'Next: pings across the partition fail. The smaller side waits longer.',
    heal: (seconds) => `In ${seconds} s the partition ends.`,
    healing: 'Next: a node tries a dead member again, and gossip spreads its reply.',
    yours: 'Now kill, restart or partition nodes on the dashboard.',
  },
  event: {
    up: (name, pid) => `${name} has joined (process ${pid}).`,
    allUp: (nodes, after) => `All ${nodes} processes have joined after ${after}.`,
    converged: (after) => `All nodes know each other, ${after} after the first start.`,
    killed: (name) => `${name} is killed (SIGKILL).`,
    ended: (name) => `${name} has ended: it was not killed by the demo.`,
    suspected: (accuser, name, path) =>
      `${accuser} suspects ${name}: no reply within ${Math.round(path.tookMs)} ms.` +
      resultText(probeResultGroups(accuser, path)),
    declaredDead: (by, name, accusers) =>
      `${by} declares ${name} dead.${resultText(groupByResult(accusers))}`,
    deathKnown: (name, others, after) =>
      `All ${others} others know that ${name} is dead, ${after} after the kill.`,
    restarted: (name) => `${name} is restarted.`,
    rejoined: (name, after) => `All nodes know the new instance of ${name} after ${after}.`,
    refuted: (name) => `${name} refutes the suspicion.`,
    cut: (ours, theirs) => `The network is partitioned: ${side(ours)} | ${side(theirs)}.`,
    separated: (after) => `Each side lists the other as failed after ${after}.`,
    healed: 'The partition ends.',
    reunited: (after) => `All nodes know each other again after ${after}.`,
  },
  summary: {
    converged: (nodes, after) => `All ${nodes} nodes knew each other after ${after}.`,
    suspected: (after) => `The killed node was suspected after ${after}.`,
    detected: (after) => `All others knew of its death after ${after}.`,
    rejoined: (after) => `After its restart, all nodes knew it after ${after}.`,
    halves: (after) => `In the partition, each side listed the other as failed after ${after}.`,
    healed: (after) => `After the partition, all nodes knew each other after ${after}.`,
    loss: (percent) => `The demo dropped ${percent} % of the packets.`,
    falseSuspicions: (count) => `False suspicions: ${count}.`,
    cost: (bytes) => `Recent traffic: each node sent ${bytes} bytes per second.`,
    failed: (step, seconds) => `The demo stopped. A step took more than ${seconds} s: ${step}`,
  },
};
