import type { LessonName, StepName } from '../../../src/lab/playground/lessons/lessons.ts';

interface StepTexts {
  readonly title: string;
  /** What to look for in the run. */
  readonly watch: string;
  /** The thing to change. */
  readonly knob: string;
}

const lessons: Record<LessonName, readonly [question: string, text: string]> = {
  discovery: [
    'How do nodes find each other?',
    'Each node starts with two random peers and gossips its heartbeat table. The receiver ' +
      'keeps the higher heartbeat in each row.',
  ],
  replicas: [
    'How do replicas agree?',
    'Each value has a key and a version, and the higher version wins. ' +
      'A node can push what it has, pull what it lacks, or do both.',
  ],
  rumors: [
    'Why does a rumor stop, and who misses out?',
    'Each node repeats a rumor only a few times, so some nodes may never hear it. Anti-entropy ' +
      'never stops: it compares checksums and sends the differences.',
  ],
  failures: [
    'How is a failure detected?',
    'An unresponsive node is first suspected, then declared dead after a timeout. The ' +
      'heartbeat protocol waits for heartbeats, while SWIM sends pings.',
  ],
  partition: [
    'What happens in a partition?',
    'With gossip, both sides keep writing and merge later. With a quorum, as in Raft, the ' +
      'minority stops, so there are no conflicts.',
  ],
  redis: [
    'How does Redis use it?',
    'Pings carry suspicions (PFAIL), which become FAIL once a majority of masters agree. They ' +
      'also carry slot claims, where the higher epoch wins.',
  ],
  cost: [
    'What does it cost as the cluster grows?',
    'Gossip is robust because it sends redundant messages. Retransmit limits, zones and ' +
      'adaptive intervals keep the cost down.',
  ],
  sums: [
    'How do sums and services spread?',
    'Nodes can compute an average without a coordinator by passing shares around. Service ' +
      "health doesn't need one either: it spreads like any other value.",
  ],
};

const steps: Record<StepName, StepTexts> = {
  tables: {
    title: 'Heartbeat tables',
    watch:
      'Each table starts with the node itself and two peers (3/10). Click a node to watch its ' +
      'table fill up.',
    knob: 'Fanout (peers per round)',
  },
  exchange: {
    title: 'Push and pull',
    watch:
      'With 6 nodes, whether push or pull is faster comes down to luck. The answer also ' +
      'compares them with 100 nodes.',
    knob: 'Direction',
  },
  keys: {
    title: 'Updates on both sides',
    watch:
      'Two replicas have five keys, and each has some newer versions. n0 starts one exchange. ' +
      'Who is up to date afterwards?',
    knob: 'Direction',
  },
  rumor: {
    title: 'A rumor dies out',
    watch:
      'Each node repeats a rumor for three rounds, whereas anti-entropy never stops. Look for ' +
      'the nodes that stay hollow.',
    knob: 'Fanout (peers per round)',
  },
  repair: {
    title: 'Repair',
    watch:
      'n4 is cut off while n0 writes, and reconnects after the rumor has died out. How does it ' +
      'catch up?',
    knob: 'Missed keys',
  },
  heartbeat: {
    title: 'Heartbeats',
    watch:
      "The tables from lesson 1 also detect failures. Each node's outer ring counts down its " +
      'timeout for n5, and resets whenever it sees a newer heartbeat from n5.',
    knob: 'Timeout in seconds',
  },
  timeout: {
    title: 'SWIM',
    watch:
      'SWIM adds direct and indirect pings and refutation. It gossips changes instead of whole ' +
      'tables, so traffic per node barely grows with the cluster. The outer ring is the ' +
      'suspicion timeout, which shortens as other nodes confirm the suspicion.',
    knob: 'Failure type',
  },
  refutation: {
    title: 'Refutation',
    watch:
      "n5 is only paused. When it learns that it's suspected, it increments its incarnation " +
      'number, which overrides the suspicion in every table.',
    knob: 'Pause in seconds',
  },
  link: {
    title: 'Broken link',
    watch:
      'Only the link between n0 and n1 is down. Before suspecting each other, they ask other ' +
      'nodes for an indirect ping (ping-request). 5/5 means a node sees all five as alive.',
    knob: 'Indirect pings',
  },
  merge: {
    title: 'Merge or wait',
    watch:
      'The network splits at 30 s. One side writes B and the other writes C. Then n1 and n4 ' +
      'request different locks. Both are free, but each needs a quorum.',
    knob: 'Partition length in seconds',
  },
  quorum: {
    title: 'Quorum',
    watch:
      'From 30 s to 60 s, n1 can reach only one other node. It requests a free lock at 35 s. ' +
      'Are two nodes enough?',
    knob: 'Nodes',
  },
  failover: {
    title: 'Failover',
    watch:
      "n0, n1 and n2 are masters, and n3 is n0's replica. Each node's outer ring counts down " +
      'while its ping to n0 goes unanswered.',
    knob: 'Node timeout in seconds',
  },
  slot: {
    title: 'A slot moves',
    watch:
      'At 3 s, n0 claims slot 12182 with the highest epoch. Each node that hears the claim ' +
      'switches to the new owner.',
    knob: 'Nodes',
  },
  copies: {
    title: 'Redundancy',
    watch:
      'Each node retransmits an update about four times per digit of the cluster size, so the ' +
      'cost per node grows as log N.',
    knob: 'Nodes',
  },
  zones: {
    title: 'Zones',
    watch:
      'The left and right halves are separate zones. When nodes prefer their own zone, a few ' +
      'relays carry most of the cross-zone traffic.',
    knob: 'Prefer the local zone',
  },
  interval: {
    title: 'Interval',
    watch:
      'The textbook approach slows all gossip as the cluster grows, to min(10, 1 + ln N) ' +
      'seconds per round. hearsay keeps rounds short and only backs off its comparisons, ' +
      'doubling the interval whenever one finds no differences.',
    knob: 'Nodes',
  },
  'push-sum': {
    title: 'Push-sum',
    watch:
      'In each round, every node sends half of its sum and weight to a peer. Its estimate is ' +
      'sum ÷ weight. In theory, the squared error halves every round.',
    knob: 'Packet loss (%)',
  },
  service: {
    title: 'A failing check',
    watch:
      'n0 runs a service and checks its health every 5 s. If it fails, how long do the other ' +
      'nodes keep using it?',
    knob: 'Nodes',
  },
};

const words = {
  heartbeat: "A heartbeat is a counter that a node keeps incrementing to show it's alive.",
  round: 'A round is the time it takes for every node to gossip once.',
  replica: 'A replica is a node with a copy of the data.',
  digest: 'A digest lists keys and their versions, without the values.',
  checksum: 'A checksum is a short fingerprint: identical data has identical checksums.',
  ping: 'A ping is a message that asks a node to reply.',
  incarnation: "An incarnation is a version number that a node increments to prove it's alive.",
  partition: 'A partition splits the network into sides that cannot reach each other.',
  quorum: 'A quorum is more than half of the nodes, so only one side can have it.',
  raft:
    'Raft is a consensus protocol: a quorum elects a leader, which makes decisions for the ' +
    'cluster. The term in a packet identifies the election.',
  slot: 'A slot is one of 16,384 groups of keys. A master owns it, and its replica keeps a copy.',
  epoch: 'An epoch is the version number of a claim.',
  zone: 'A zone is a group of nodes that are close together, as in one data centre.',
  relay: 'A relay is a node that forwards updates between its zone and the others.',
  ln: 'ln is the natural logarithm: ln 100 is about 4.6.',
  comparison: 'In a comparison, two nodes check whether they have the same data.',
  size: 'N is the number of nodes.',
  weight:
    'The weight is how many values a sum represents. Each node starts with its own value and a ' +
    'weight of 1.',
  check: 'A health check periodically tests whether a service is working.',
};

/** The words that each step explains. */
export const WORDS: Record<StepName, readonly (keyof typeof words)[]> = {
  tables: ['heartbeat', 'round', 'size'],
  exchange: ['replica', 'round'],
  keys: ['replica', 'digest'],
  heartbeat: ['heartbeat', 'round'],
  rumor: ['round', 'checksum'],
  repair: ['checksum', 'comparison'],
  timeout: ['ping', 'round', 'incarnation'],
  refutation: ['ping', 'incarnation'],
  link: ['ping', 'incarnation'],
  merge: ['partition', 'quorum', 'raft'],
  quorum: ['partition', 'quorum', 'raft'],
  failover: ['slot', 'epoch'],
  slot: ['slot', 'epoch'],
  copies: ['round', 'size'],
  zones: ['zone', 'relay'],
  interval: ['comparison', 'size', 'ln'],
  service: ['check'],
  'push-sum': ['weight', 'round'],
};

/** Each takes the length of a round in seconds. The page keeps the line breaks. */
const protocols = {
  heartbeat: (round: number) => `Protocol: heartbeat gossip.\nA round takes ${round} s.`,
  antiEntropy: (round: number) => `Protocol: anti-entropy.\nA round takes ${round} s.`,
  exchange: (_: number) => 'Protocol: anti-entropy.\nOne round, slowed to 1 s per message.',
  rumor: (round: number) => `Protocol: rumor mongering.\nA round takes ${round} s.`,
  swim: (round: number) =>
    `Protocol: hearsay's SWIM.\nA round takes ${round} s, and a node pings once a second.`,
  repair: (round: number) =>
    `Protocol: hearsay's rumors and anti-entropy.\nA round takes ${round} s.`,
  state: (round: number) =>
    `Protocol: hearsay's shared state.\nA round takes ${round} s, ` +
    'but with up to 32 nodes, writes go directly to every node.',
  locks: (round: number) =>
    `Protocols: hearsay's shared map and quorum locks.\nA round takes ${round} s, ` +
    'but in a cluster this small, writes go directly to every node.',
  redis: (round: number) => `Protocol: the Redis Cluster bus.\nA round takes ${round} s.`,
  pushSum: (round: number) => `Protocol: push-sum.\nA round takes ${round} s.`,
};

export const PROTOCOLS: Record<StepName, keyof typeof protocols> = {
  tables: 'heartbeat',
  exchange: 'antiEntropy',
  keys: 'exchange',
  rumor: 'rumor',
  repair: 'repair',
  heartbeat: 'heartbeat',
  timeout: 'swim',
  refutation: 'swim',
  link: 'swim',
  merge: 'locks',
  quorum: 'locks',
  failover: 'redis',
  slot: 'redis',
  copies: 'rumor',
  zones: 'swim',
  interval: 'repair',
  'push-sum': 'pushSum',
  service: 'state',
};

export const en = {
  protocols,
  words,
  lessons,
  steps,
  values: { 'power-off': 'power loss' } as Record<string, string>,
  headline: 'Learn gossip in eight lessons',
  lead:
    'Watch a cluster, change one thing, and measure the answer. ' +
    'Everything is simulated in your browser.',
  all: 'Lessons',
  free: 'Free experiment',
  freeText: 'Choose your own system, cluster size and faults.',
  own: 'Write your own protocol',
  ownText: 'Start with the example below, or read',
  ownGuide: 'lab/own-gossip',
  parts: 'Steps',
  answer: 'Measured answer',
  measuring: 'Measuring…',
  failed: 'The measurement failed. Try another seed, or reload the page.',
  repeat: 'Reproduce it in a terminal',
  copy: 'Copy',
  write: 'Key=value to write',
  writeForm: 'Enter key=value, with 1 to 12 characters each.',
  seedMeans: 'The same seed produces the same random choices.',
  seed: 'Another seed',
  next: 'Next step',
  opening: 'The simulation pauses at each key moment.',
  moment: (number: number) => `Moment ${number}`,
  start: 'Start',
  proceed: 'Continue',
  reveal: 'Show the answer',
  skip: 'Skip to the answer',
  terms: 'Terms in this step',
  log: 'Event log',
  program: 'Read it as a short program:',
  save: 'Save the file',
  animate: 'Then edit it and watch it run',
};
