import { secondsText, wholeDurationText } from '../../../core/quantity-text.ts';
import type { ProbePath } from '../../../membership/contract/events.ts';
import type { DisablingTrouble } from '../../../membership/members/quality.ts';
import { TROUBLES } from '../../../cluster/trouble-causes.ts';

export interface SuspicionStart {
  readonly time: string;
  readonly name: string;
  /** Names of the accusers. Undefined if there are none. */
  readonly by: string | undefined;
  /** True if a census has suspected it. */
  readonly isOutage: boolean;
}

const start = ({ time, name, by, isOutage }: SuspicionStart): string =>
  `At ${time} ${name} was suspected ` +
  (isOutage ? 'in an outage' : by === undefined ? 'after being reported dead' : `by ${by}`);
const departure = { left: 'left', evicted: 'was evicted' };

export const english = {
  nameList: (names: readonly string[]) => {
    if (names.length < 2) return names[0] ?? 'another member';
    return `${names.slice(0, -1).join(', ')} and ${names[names.length - 1]}`;
  },
  duration: (ms: number) => (ms < 60_000 ? secondsText(ms) : wholeDurationText(ms)),
  /** Time of an event, in ms since 1970. */
  time: (at: number) => new Date(at).toISOString(),
  recordedBy: (name: string) =>
    `This history was recorded by ${name} ("this node"), starting when it first saw the member.`,
  neverSuspected: (name: string, since: string | undefined) =>
    `No suspicion of ${name} was recorded${since === undefined ? '' : ` since ${since}`}.`,
  unsound: (name: string) =>
    `${name} is unsound: it is running, but many members keep suspecting it. Check its ` +
    'network, CPU and event loop. It becomes sound again once it has gone a while without ' +
    'being suspected.',
  disabled: (name: string, trouble: DisablingTrouble) =>
    `${name} is unsound, because ${TROUBLES[trouble]}.`,
  unrecorded: (name: string) =>
    `This agent has no record of why ${name} was suspected. The agent may have joined later. ` +
    'Ask an agent that has been running longer.',
  departed: (time: string, name: string, how: 'left' | 'evicted') =>
    `At ${time} ${name} ${how === 'left' ? 'left' : 'was evicted by an operator'}. Its last ` +
    'suspicion before that:',
  /** Sentences for views that have disagreed. */
  partition: {
    self: 'this node',
    views: (time: string, name: string, deadFor: string, length: string, aliveFor: string) =>
      `From ${time}, ${deadFor} listed ${name} as dead for up to ${length}, while ${aliveFor} ` +
      'listed it as alive.',
    cause:
      'It kept running, but these two sides could not reach each other, as in a network ' +
      'partition. Check the connection between them.',
    causeOrPause:
      'Either a network partition separated these two sides, or one side was paused. Look for ' +
      'a blocked event loop in its log, then check the connection between them.',
  },
  /** Sentences for the agent's own node. */
  own: {
    reported: (time: string, by: string, status: string, health: number) =>
      `At ${time} ${by} reported this node as ${status}; it refuted the claim. Its health ` +
      `score was ${health} of 8 (0 is healthy).`,
    portClosed:
      "This node's TCP port refused connections. Open or publish the port to all members. Until " +
      'then, this node tells them not to use TCP.',
    slow:
      'Its replies did not arrive: this process was paused or short of CPU, or packets were ' +
      'lost. If `hearsay info` shows late timers here, it was paused or short of CPU.',
    repeated: (count: number) => `This happened ${count} times in the last hour.`,
  },
  /** How a suspicion began and ended. */
  outcome: {
    open: (suspicion: SuspicionStart) => `${start(suspicion)}, and is still suspect.`,
    refuted: (suspicion: SuspicionStart, after: string) =>
      `${start(suspicion)}; ${after} later it refuted the suspicion.`,
    withdrawn: (suspicion: SuspicionStart, after: string) =>
      `${start(suspicion)}; ${after} later this node dropped the suspicion.`,
    /** `rejoined` is missing if the member has not returned. */
    failed: (
      suspicion: SuspicionStart,
      after: string,
      isOwn: boolean,
      rejoined: { readonly after: string | undefined; readonly isRestarted: boolean } | undefined,
    ) => {
      const by = isOwn ? 'this node' : 'another member';
      const instance = rejoined?.isRestarted === true ? 'a new instance' : 'the same instance';
      const returned =
        rejoined && `; ${rejoined.after ?? 'right'} after that it rejoined as ${instance}`;
      return `${start(suspicion)}; ${after} later ${by} declared it dead${returned ?? ''}.`;
    },
    rejoined: (suspicion: SuspicionStart, after: string) =>
      `${start(suspicion)}; ${after} later it rejoined as a new instance.`,
    departed: (suspicion: SuspicionStart, after: string, how: 'left' | 'evicted') =>
      `${start(suspicion)}; ${after} later it ${departure[how]}.`,
  },
  /** Results of probes, by path. */
  probe: {
    accusers: {
      refused: (names: string) =>
        `${names} got "connection refused" (the port is closed, or a firewall rejects it)`,
      gone: (names: string) => `${names} reached another instance at its address`,
      silence: (names: string) => `${names} got no reply`,
    },
    ping: (tookMs: number, rttMs: number | undefined, stream: ProbePath['stream']) => {
      const usual =
        rttMs === undefined ? '' : ` (usual round trip: ${rttMs.toFixed(rttMs < 10 ? 2 : 0)} ms)`;
      const text = `This node's ping got no reply within ${Math.round(tookMs)} ms${usual}`;
      return `${text}; ${STREAMS[stream]}.`;
    },
    noHelper: 'No other member was available for an indirect ping.',
    helpers: (results: readonly string[]) => `Indirect pings: ${results.join(', ')}.`,
    helper: {
      gone: (names: string) => `${names} reached another instance`,
      refused: (names: string) => `${names} got "connection refused"`,
      silence: (names: string) => `${names} got no reply from it`,
      none: (names: string) => `${names} did not respond`,
    },
    separator: '; ',
    end: '.',
  },
  /** Probable causes, and what to check. */
  conclusion: {
    restarted: 'Its process exited and was restarted. Find out why it exited.',
    paused: (time: string, length: string) =>
      `It reports that it was paused for ${length} starting at ${time}. Check whether its ` +
      'machine stalled or was short of CPU, and whether it blocks its event loop.',
    portClosed: (address: string) =>
      `It is alive, but TCP connections to ${address} are refused. Open or publish that port ` +
      'to all members.',
    rejected: (address: string) =>
      `It kept running while connections to ${address} were refused. A firewall or a network ` +
      'partition had cut it off. Check the network between it and the accusers.',
    reportedDead:
      'It is alive, but another member had lost contact and listed it as dead. Such reports ' +
      'arrive when a network partition ends.',
    aliveButCutOff:
      'It is alive, and no helper replied to this node either. This node was probably cut off ' +
      'or short of CPU. Check this node first.',
    aliveButSlow: (after: string) =>
      `It is alive. For at least ${after} it was paused or short of CPU, or packets to it were ` +
      'lost. Check its CPU and the network, and whether it blocks its event loop.',
    returnedAfterCut: (after: string) =>
      'It had not failed, and no helper replied to this node either. This node was probably ' +
      `cut off or short of CPU for at least ${after}. Check this node first.`,
    returned: (after: string) =>
      `It had not failed. For at least ${after} it was paused, or cut off from this node. Check ` +
      'for a blocked event loop, then check its machine and its connection to the accusers.',
    refused: (address: string) =>
      `Connections to ${address} were refused. Check whether its process is still running. If ` +
      'it is, its TCP port is closed, or a firewall has cut it off from the accusers.',
    otherKey: (address: string) =>
      `This node rejected packets from ${address} because they use a different key, or no key. ` +
      'Compare the keys on both nodes with `hearsay keys list`.',
    expired: {
      certificate: (time: string) =>
        `Its certificate expired at ${time}, so it is cut off. ` +
        'Issue a new one with `hearsay identity issue`, then reload the member.',
      until: (time: string) =>
        `Its key or authority expired at ${time} (\`until\` in the trust file), so it is cut ` +
        'off. Extend `until`, or use another key or authority.',
    },
    lost: (address: string) =>
      `It was declared dead early, because ${address} answered neither pings nor TCP connection ` +
      'attempts from several members for `tuning.lostAfterMs`. A paused process would still ' +
      'accept connections, so check whether its machine has lost power or its network.',
    lostAndBack:
      'It had not failed, but its machine answered neither pings nor TCP connection attempts for ' +
      '`tuning.lostAfterMs`. Its network was down or its VM was frozen. If that is normal here, ' +
      'raise `tuning.lostAfterMs`.',
    outage: (count: number) =>
      `It is one of ${count} members whose machines answered no other member, by UDP or TCP. ` +
      'They are down, or beyond a network partition. Look for what they share, such as a zone.',
    outageEnded: (count: number) =>
      `It was one of ${count} members that were unreachable together. Look for a network ` +
      'partition between them and the others.',
    hangs: (name: string, answered: string) =>
      `${name} did not reply to any probe, while ${answered} replied. Its process is hung, or ` +
      'its machine or network is down.',
    noHelperReplied:
      'No helper replied either. This node may be cut off or short of CPU. Check it first.',
  },
  /** Signs that the member had no problem of its own, and earlier suspicions. */
  sign: {
    manySuspects: (suspects: number, members: number) =>
      `${suspects} of ${members} members were suspected at the same time. A network partition ` +
      `or a problem with this node is more likely than ${suspects} failures.`,
    oneAccuser: (by: string) => `Only ${by} suspected it. Check the network between the two.`,
    repeated: (name: string, count: number, by: string | undefined) =>
      `${name} was suspected ${count} times in the last hour` +
      `${by === undefined ? '' : `, first by ${by} each time`}.`,
  },
};

/** Sentences about a suspicion in one language. Times and durations are texts. */
export type ExplanationTexts = typeof english;

const STREAMS = {
  silence: 'a TCP probe got no reply either',
  refused: 'its TCP port refused the connection',
  gone: 'another instance answered over TCP',
  open: 'a TCP probe was still pending',
  untried: 'TCP was not tried',
};
