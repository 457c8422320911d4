import { probeText } from '../../../cluster/events/log-event.ts';
import type { ProbePath } from '../../../membership/contract/events.ts';
import type { ChangeKind } from '../../measures/spread-tracker.ts';
import type { Formula } from '../../scenario/theory.ts';
import type { Opinion } from '../../scenario/timeline.ts';
import { durationText } from '../../../core/quantity-text.ts';
import { counted, percentText } from '../../../cli/text/quantities.ts';
import { systemTitle } from '../../designs/system-names.ts';
import { englishComparison } from './english-comparison.ts';
import { englishFaults } from './english-faults.ts';
import { englishFinding } from './finding-texts.ts';
import { englishWarnings } from './warning-texts.ts';

const changes: Readonly<Record<ChangeKind, string>> = {
  start: 'start',
  join: 'join',
  crash: 'crash',
  leave: 'leave',
  event: 'event',
  state: 'state',
  map: 'map',
  tags: 'tags',
  evict: 'eviction',
  query: 'query',
  slots: 'slots',
  failover: 'failover',
  value: 'value',
};

const opinions: Readonly<Record<Opinion, string>> = {
  alive: 'alive',
  unsound: 'unsound',
  suspect: 'suspect',
  dead: 'dead',
  left: 'left',
  down: 'viewer is down',
  unknown: 'unknown',
};

const formulas: Readonly<Record<Formula, string>> = {
  'ping-ack': 'one ping and one ack per node per probe interval (SWIM, Das et al. 2002)',
  flooding:
    'ln n / ln 7 hops if all links are equally fast, up to 1.25 ln n if they vary widely (random ' +
    'graph with 6 to 8 links, Bhamidi et al. 2010)',
  'first-probe':
    'one probe interval until a node probes the member, and another until the probe fails ' +
    '(SWIM, Das et al. 2002); a closed connection triggers a probe immediately',
  suspicion:
    'time to first suspicion plus the suspicion timeout (minimum to maximum), or less if ' +
    'connections are refused (Lifeguard, Dadgar et al. 2017)',
  heartbeat:
    'the timeout, counted from the last heartbeat, which is sent up to one interval before the ' +
    'crash and takes time to spread (van Renesse et al. 1998)',
  push: '2 ln n / fanout gossip rounds (Janson 1999), plus about one to inform the seed',
  'push-pull': 'two gossip rounds: the seed learns every node in the first, then replies',
};

/** Texts of `hearsay sim`. Those of the other languages have the type of this object. */
export const english = {
  locale: 'en',
  changes,
  faults: englishFaults,
  opinions,
  /** Measures by their names in JSON. */
  measures: {
    crashUnreachableMs: 'unreachable for all, ms',
    crashDetectedMs: 'crash suspected, ms',
    eventCopiesPerNode: 'event copies, mean',
    eventCopiesMax: 'event copies, max',
    eventHopsPerNode: 'event hops, mean',
    eventHopsMax: 'event hops, max',
    eventMissedPercent: 'nodes missed by an event, %',
    mapMissedPercent: 'nodes missed by the map, %',
    valueMissedPercent: 'nodes missed by a value, %',
    messagesPerWrite: 'messages per write',
    writeLatencyMedianMs: 'median latency, ms',
    writeLatencyMaxMs: 'max latency, ms',
    failovers: 'failovers',
    writeStoredMs: 'write stored, ms',
    sendAnsweredMs: 'send answered, ms',
    lockGrantedMs: 'lock granted, ms',
    jobDecidedMs: 'job assigned, ms',
    refusedCalls: 'refused calls',
    missingMembers: 'missing members per list',
    staleMembers: 'stale members per list',
    missingMembersPercent: 'missing members, %',
    staleMembersPercent: 'stale members, %',
    oldestStaleMs: 'oldest stale member, ms',
    stoppedNodes: 'stopped nodes',
    separatedMs: 'gave up on other side, ms',
    healedMs: 'partition healed, ms',
    falseSuspicions: 'false suspicions',
    falseDeaths: 'false deaths',
    pausedDeaths: 'deaths while paused',
    unsoundMembers: 'members marked unsound',
    resurrections: 'resurrections',
    updatesQueuedMax: 'longest update queue',
    probesPerNodePerSecond: 'pings and acks/s',
    messagesPerNodePerSecond: 'messages/s per node',
    messagesPerSecondMax: 'messages/s, busiest node',
    bytesPerNodePerSecond: 'bytes/s per node',
    bytesPerSecondMax: 'bytes/s, busiest node',
    cpuMsPerNodePerSecond: 'CPU ms/s per node',
    bytesBetweenZonesPerSecond: 'bytes/s between zones, total',
  },
  known: (change: string, percent: number) => `${change} known to ${percent} %, ms`,
  typical: (change: string) => `typical ${change} known, ms`,
  unfinished: (change: string) => `${change} unfinished`,
  columns: {
    measure: 'measure',
    value: 'value',
    mean: 'mean',
    confidence: '± 95 %',
    theory: 'theory',
    median: 'median',
    p95: 'p95',
    max: 'max',
    runs: 'runs',
    nodes: 'nodes',
    fanout: 'fanout',
    rounds: 'rounds',
    loss: 'loss',
    range: 'min–max',
    seconds: 'seconds',
    predicted: 'predicted',
    live: 'real agents',
    ratio: 'ratio',
    change: 'change',
    curve: 'nodes informed, over time',
    until: 'until',
    command: 'command',
    calls: 'calls',
    refused: 'refused or failed',
    reasons: 'reasons',
    detectedAfter: 'detected after',
    slowest: 'slowest',
    bytesPerSecond: 'bytes/node/s',
    falseDeaths: 'false deaths',
  },
  /** Parameters whose label differs from their name. */
  parameters: {
    interval: 'interval (ms)',
    heartbeatInterval: 'heartbeat (ms)',
    suspectAfter: 'suspect after (ms)',
    deadAfter: 'dead after (ms)',
    latency: 'latency (ms)',
    cpu: 'CPU quota',
  } as Readonly<Record<string, string>>,
  partOf: (part: number, all: number) => `${part} of ${all}`,
  system: systemTitle,
  yes: 'yes',
  no: 'no',
  statistics:
    '"± 95 %" is the confidence interval of the mean, and "p95" is the 95th percentile. ' +
    '"runs" counts the runs that produced a value.',
  percent: percentText,
  duration: durationText,
  seconds: (seconds: string) => `${seconds} s`,
  seeds: (first: number, last: number) =>
    first === last ? `seed ${first}` : `seeds ${first}–${last}`,
  trace: (hash: string) => `, trace ${hash}`,
  scenario: (nodes: number, faults: number, commands: number, seconds: number) =>
    [
      counted(nodes, 'node'),
      counted(faults, 'fault'),
      ...(commands === 0 ? [] : [counted(commands, 'command')]),
      `${seconds} s`,
    ].join(', '),
  textbookProtocol: 'This is the heartbeat protocol. For hearsay, pass --design hearsay',
  /** Charts add it to the title of each logarithmic axis. */
  logarithmic: ' (logarithmic)',
  madeBy: (build: string) => `Generated by ${build}:`,

  reasons: {
    noMajority: (voting: number, masters: number) =>
      `No majority: ${voting} of ${masters} masters can vote, ` +
      `and ${(masters >> 1) + 1} are needed. ` +
      'So PFAIL does not become FAIL, and no replica is elected.',
    minority: (left: number, nodes: number) =>
      `No majority: ${left} of ${nodes} nodes remain, so the split brain resolver stops them.`,
    onlySuspects: 'A side without a majority of the masters can only suspect the other side.',
    healedEarly: (time: string) =>
      `The partition healed after ${time}, before each side had given up on the other.`,
    restarted: (node: string, time: string) =>
      `${node} restarted ${time} after its crash. A node that returns before the timeout is ` +
      'not declared dead or replaced.',
    paused: (nodes: string) =>
      `A paused node receives no updates. Still paused at the end: ${nodes}.`,
    cut: (time: string) =>
      `The network was cut at ${time} and never healed. ` +
      'Add a "heal" to the timeline so that updates can reach all nodes.',
    noLock:
      'A lock or job was not granted. It needs a majority of the voters and must not be held.',
    noWrite: 'A write was not stored, because too few replicas confirmed it.',
    noReply: 'A message got no answer. Its receiver must be running and reachable.',
    missed: 'A node never gets an update if all others have stopped passing it on. ',
    ended: (time: string) =>
      `The run ended ${time} after its last change. ` +
      'To give it more time, raise `untilMs` in the scenario, or --rounds for your own protocol.',
    unfinished: 'A run ended without a result. Its report in `hearsay sim run` says why.',
    noCrash: 'No node crashed, so there are no detection times. Pass --crash 1 to measure them.',
    noSuspicion: 'There is no suspicion time if a node is declared dead without being suspected.',
  },

  run: {
    question: 'What does this scenario do to a cluster?',
    answers: {
      healed: 'After the partition, all member lists were correct again',
      crash: 'All live nodes had detected the failure',
      leave: 'All other nodes knew that the node had left',
      join: 'All nodes knew about the new node',
      event: 'All nodes had received the event',
      start: 'All nodes knew each other',
      state: 'All nodes had received the state write',
      map: 'All nodes had received the map write',
      value: 'All nodes had received the written value',
      tags: 'All nodes had the new tags',
      evict: 'All nodes knew about the eviction',
      query: 'All nodes had received the query',
      slots: 'All nodes knew the new owner of the slots',
      failover: 'All live nodes knew that a replica had replaced its master',
      writeStored: 'Enough replicas had stored the write',
      sendAnswered: 'The message was answered',
      lockGranted: 'The lock was granted',
      jobDecided: 'The job was assigned to a node',
      separated: 'Each side of the partition had given up on the other',
    },
    answer: (what: string, median: string, slowest?: string) =>
      `${what} after ${median}${slowest ? ` (median), or ${slowest} in the slowest run` : ''}.`,
    ofSeveral: 'The scenario has several such changes, and each run reports its slowest.',
    inSome: (what: string, some: number, all: number) => `${what} in only ${some} of ${all} runs,`,
    unanswered: (what: string, all: number) =>
      `This did not happen in ${all} of ${counted(all, 'run')}: "${what}".`,
    explanation:
      '"known to 90 %" is the time until 90 % of the live nodes knew about a change, for the ' +
      'slowest such change in each run.',
    typical: '"typical" is the median time until all live nodes knew, over the changes of a run.',
    resurrection: 'A resurrection is a stopped process that a node lists as alive again.',
    churn: {
      answer: (missing: string, stale: string) =>
        `Under churn, the average member list lacked ${missing} live members and still had ` +
        `${stale} dead ones.`,
      replaced: (count: number) => `Churn replaced ${counted(count, 'node')} in the first run.`,
      errors:
        'Missing members are running but not listed as alive or suspect. Stale members have ' +
        'stopped but are still listed. Both are means over the second half of the churn.',
      sampled: (count: number) =>
        `The rows for joins, crashes and leaves cover a sample of up to ${count} replacements.`,
      chart: 'How wrong are the member lists over time?',
      time: 'time (ms)',
    },
    powerOff: 'The rows for "crash" include power failures.',
    bytes: (shares: readonly string[]) => `Bytes by message type, in %: ${shares.join(', ')}`,
    otherMessages: 'others',
    theory: (measure: string, formula: Formula) => `Theory for "${measure}": ${formulas[formula]}.`,
    contradiction: (isAbove: boolean) =>
      ` The mean is ${isAbove ? 'above' : 'below'} that. Use more --runs to rule out chance.`,
    violations: (count: number) => counted(count, 'violation'),
    checked: (checks: readonly string[]) =>
      `Checked: ${checks.map((name) => (name === 'check' ? 'your check()' : name)).join(', ')}.`,
    unchecked:
      'No checks were requested, so this only takes measurements. To look for bugs, add ' +
      '`checks` to the scenario or run `hearsay sim search`.',
    faults: (types: readonly string[]) => `Faults: ${types.join(', ') || 'none'}.`,
    round: 'round',
    ownMeasures: (runs: number) =>
      `${runs > 1 ? `Means of ${runs} runs. ` : ''}Use --csv to see every round. Final values:`,
    violation: (checker: string, node: string) => `violation of ${checker} at ${node}`,
    moreViolations: (count: number) => `and ${count} more (use --json to see them all)`,
    comparison: (runs: number) =>
      `Prediction versus ${counted(runs, 'run')} with real agents (medians)`,
    comparisonExplanation:
      '"min–max" is the range of the simulated runs; "!" marks real results outside it.',
    busy: (load: string, cores: number) =>
      `This machine was busy, so real agents were slower: load ${load}, ${counted(cores, 'core')}.`,
    spreadChart: {
      title: 'How fast do the nodes learn about a change?',
      caption:
        'Live nodes that know about a change, for the slowest such change in each run. ' +
        'Line: median of the runs. Band: from the fastest to the slowest run.',
      seconds: 'seconds after the change',
      nodes: 'nodes that know, %',
    },
    detectionChart: {
      title: 'When do the nodes detect a crash?',
      caption:
        'Each bar is the share of the nodes that listed the crashed node as dead at this time, ' +
        'over all crashes and runs.',
      seconds: 'seconds after the crash',
      nodes: 'nodes, %',
    },
  },

  finding: englishFinding,
  warnings: englishWarnings,
  sweep: {
    designQuestion: 'How do the protocols compare?',
    question: (parameters: readonly string[]) => `What changes with ${parameters.join(' and ')}?`,
    spread: 'Mean over the seeds ± its 95 % confidence interval.',
    cells: (measure: string) => `The cells show "${measure}"; --measure selects another.`,
    oneRun: 'Each setting ran once. Add --runs 10 for means and confidence intervals.',
    medians: 'Lines: median of the runs.',
    theory: (measure: string, formula: string, hasOffset: boolean) =>
      `Theory for "${measure}": ${formula}` +
      `${hasOffset ? ', plus a constant, so it predicts only the slope' : ''}.`,
    slopeOnly: 'theory (slope only)',
    starred: '* From a model, not simulated packets.',
    unmeasured: (measure: string) => `No run has a value for "${measure}".`,
    uncounted: (measure: string, count: number, all: number) =>
      `The means leave out ${count} of ${all} runs, which had no value for "${measure}".`,
    missing: (missing: number, all: number) => `${missing} of ${all} runs are missing.`,
    violations: (count: number, first: string, settings: string) =>
      `Violated checks: ${count}. The first is ${first}, with ${settings}.`,
    lineChart: {
      title: (measure: string, parameter: string) => `${measure}, by ${parameter}`,
      caption: (marks: ReadonlySet<string>) =>
        'Lines: mean.' +
        (marks.has('band') ? ' Bands: 95 % confidence interval.' : '') +
        (marks.has('model') ? ' Hollow markers: from a model, not simulated packets.' : '') +
        (marks.has('theory') ? ' Dotted: theory.' : '') +
        (marks.has('slope') ? ' Dotted: predicted slope, shifted to fit each line.' : '') +
        (marks.has('partial')
          ? ' A fraction counts the runs that have a value. Markers above the plot have none.'
          : ''),
    },
    heatMap: {
      title: (measure: string) => `${measure}, shaded`,
      caption: 'Each cell is the mean over the seeds. Darker means higher.',
    },
    comparisonChart: {
      title: 'Comparison of settings',
      caption: 'Bars: mean. Lines: 95 % confidence interval, if there are several runs.',
    },
  },

  comparison: englishComparison,

  advise: {
    question: 'Which settings suit my cluster?',
    cluster: (nodes: number, percent: string, rttMs: number) =>
      `${nodes} nodes, ${percent} packet loss, ${rttMs} ms round trips`,
    paste: (file: string) => `For ${file}`,
    young:
      'These nodes have run for 30 s, as after a restart. After a few minutes they estimate ' +
      'heartbeat intervals better, and detect a failure a few seconds sooner.',
    orInCode: ', or joinCluster({ tuning: { … } })',
    knobs: {
      probeIntervalMs: 'probe interval',
      nodeTimeoutMs: 'node timeout',
      phiThreshold: 'threshold',
    },
    measured: (bytes: string, slowest: string | null, runs: number) =>
      (slowest === null
        ? 'some members still had not detected a failed machine after several minutes'
        : `all members detected a failed machine within ${slowest} ` +
          `in the slowest of ${counted(runs, 'run')}`) +
      `, using ${bytes} bytes per node per second.`,
    confirmed: (kept: number, runs: number, seconds: number) =>
      ` ${kept} of ${counted(runs, 'fresh run')} met the limit of ${seconds} s.`,
    choice:
      '→ marks the recommended value. A higher one may pass a few runs but often miss the limit.',
    possible: (knob: string, value: string) => `Set the ${knob} to ${value}. With that, `,
    tooSlow: (seconds: number, knob: string, floor: string) =>
      `Not possible: no ${knob} down to ${floor} detects a failure within ${seconds} s. ` +
      'At that value, ',
    keepsLimits: 'meets the limits',
    floors: {
      probeIntervalMs:
        'The search stops at 50 ms or 1.3 round trips, as an ack must arrive within the interval.',
      nodeTimeoutMs:
        'The search stops at 500 ms or 2.5 round trips, as a pong is due within half the timeout.',
      phiThreshold: 'The search stops at 5, the lowest threshold that Cassandra accepts.',
    },
    tight:
      'This leaves less than three round trips for a reply, so busy members are easily suspected.',
    falseDeaths: (count: number) =>
      `Warning: these runs had ${counted(count, 'false death')} of healthy members.`,
    tooCostly: (bytes: number) =>
      `Not possible: ${bytes} bytes per second is not enough. With the settings marked below, `,
    chart: {
      title: (nodes: number) => `Detection time and traffic with ${nodes} nodes`,
      caption: 'Each point is a setting; the large one is recommended. Dashed: your limits.',
      bytes: 'bytes per node per second',
      seconds: 'slowest detection, seconds',
    },
  },

  show: {
    question: (member: string) => `How did the other nodes see ${member}?`,
    title: (member: string) => `How the other nodes saw ${member}`,
    more: (viewers: number) => ` and ${viewers} more`,
    summary: (member: string, viewers: number, suspecting: number, dead: number) =>
      suspecting + dead === 0
        ? `No node ever suspected ${member} or listed it as dead.`
        : `Of ${counted(viewers, 'other node')}, ${suspecting || 'none'} suspected ${member} ` +
          `at some point, and ${dead || 'none'} listed it as dead.`,
    blank: '(blank)',
    suspected: (node: string, member: string, path?: ProbePath) =>
      `${node} suspected ${member}${path === undefined ? '' : `: ${probeText(path)}`}`,
    dead: (node: string, member: string) => `${node} declared ${member} dead`,
    event: {
      question: (event: number) => `How did event ${event} reach the nodes?`,
      summary: (reached: number, all: number, time: string) =>
        reached === 0
          ? 'The event reached no other node.'
          : `The event reached ${reached} of ${counted(all, 'other node')} within ${time}.`,
      published: (event: number, publisher: string, time: string) =>
        `Event ${event}, published by ${publisher} at ${time}`,
      missing: (nodes: readonly string[]) => `Nodes without the event: ${nodes.join(', ')}`,
      columns: { afterMs: 'after, ms', node: 'node', from: 'from', hops: 'hops', copies: 'copies' },
      chart: {
        caption: 'Each point shows when a node got its first copy, with a line from the sender.',
        nodes: 'nodes that have the event',
      },
    },
    chart: {
      caption: 'Each row is a node. Dashed lines mark the injected faults.',
      viewer: 'seen by',
      seconds: 'seconds',
    },
  },
};

export type SimTexts = typeof english;
