import type { LessonName, StepName } from '../../../src/lab/playground/lessons/lessons.ts';

interface StepTexts {
  readonly title: string;
  /** What to look for in the run. */
  readonly watch: string;
  /** The thing to change. */
  readonly knob: string;
  /** Where the answer comes from, if not just from the shown run. */
  readonly source?: string;
  /** What the value of each node below the picture means. */
  readonly readings?: string;
}

const lessons: Record<LessonName, readonly [question: string, text: string]> = {
  discovery: [
    'How do agents find each other?',
    'Each agent starts with the addresses of two random peers, and sends its table of ' +
      'heartbeats around. The receiver keeps the higher heartbeat of each row.',
  ],
  replicas: [
    'How do replicas agree?',
    'Each value has a key and a version, and the higher version wins. ' +
      'A node can push what it has, pull what it lacks, or do both.',
  ],
  rumors: [
    'Why does a rumor stop, and whom does it miss?',
    'A node repeats a rumor only a few times, so chance leaves some nodes out. ' +
      'Anti-entropy never stops: it compares checksums and sends the difference.',
  ],
  failures: [
    'How is a failure detected?',
    'A node that answers no ping is suspected, and the suspicion spreads by gossip. ' +
      'It is declared dead unless it refutes the suspicion in time.',
  ],
  partition: [
    'What happens in a partition?',
    'With gossip, both sides keep writing and merge later. With a quorum, as in Raft, ' +
      'the smaller side stops, so nothing conflicts.',
  ],
  redis: [
    'How does Redis use it?',
    'Pings carry suspicions (PFAIL), and a majority of masters turns them into FAIL. ' +
      'They also carry claims to slots, and the higher epoch wins.',
  ],
  cost: [
    'What does it cost as the cluster grows?',
    'Gossip pays for its robustness with redundant messages. A limit on repeats, ' +
      'zones and an interval that adapts keep the price low.',
  ],
  sums: [
    'How do sums and services spread?',
    'Nodes can compute a mean by passing shares around, without a centre. ' +
      'The health of a service needs no centre either: it spreads like any value.',
  ],
};

const steps: Record<StepName, StepTexts> = {
  tables: {
    title: 'Heartbeat tables',
    watch:
      'At first, a table has only its own agent: a peer gets a row when its heartbeat arrives. ' +
      'Click a node to see its table.',
    knob: 'Fanout: peers in each round',
    source: 'Measured in other runs than the one you see.',
    readings: 'Live members in the table of each agent, including itself',
  },
  exchange: {
    title: 'Push and pull',
    watch:
      'Only n0 has the new version. Click a packet to read it. ' +
      'Push is slow to find the last nodes; pull is slow to start.',
    knob: 'Direction',
    source: 'Measured in another run: the picture has only 6 replicas and one entry.',
  },
  rumor: {
    title: 'A rumor ends',
    watch:
      'A node repeats a rumor for three rounds. With anti-entropy, it never stops. ' +
      'Look for the rings that stay empty.',
    knob: 'Fanout: peers in each round',
    source:
      'This is the mean of 100 other runs. The picture shows a single run, so its figures ' +
      'differ.',
  },
  repair: {
    title: 'Repair',
    watch:
      'n4 is cut off while n0 writes. When it returns at 14 s, the rumor has ended, ' +
      'and a comparison brings the keys.',
    knob: 'Missed keys',
    source: 'Measured in another run, with two nodes and more entries than in the picture.',
    readings: 'Keys that each node has',
  },
  timeout: {
    title: 'Timeout',
    watch:
      'n5 fails at 8 s. Follow the ping without an answer, ' +
      'and read in the log who finds out first.',
    knob: 'Kind of failure',
  },
  refutation: {
    title: 'Refutation',
    watch:
      'n5 only pauses. When it hears that it is suspected, it raises its incarnation, ' +
      'which overrides the suspicion in every table.',
    knob: 'Pause in seconds',
  },
  link: {
    title: 'Broken link',
    watch:
      'Only n0 and n1 cannot reach each other. Before one suspects the other, ' +
      'it asks helpers to ping for it (ping-request).',
    knob: 'Helpers',
    readings: 'Members that each node lists as alive',
  },
  merge: {
    title: 'Write and merge',
    watch:
      'All have A when the network splits at 5 s. At 6 s, n5 writes B on one side. ' +
      'At 8 s, n0 writes C on the other.',
    knob: 'Partition in seconds',
    readings: 'Value of the key at each node',
  },
  quorum: {
    title: 'Quorum',
    watch:
      'Each node asks for a free lock every two seconds. From 30 s to 60 s, ' +
      'the counts of the smaller side stand still.',
    knob: 'Nodes',
    source: 'Measured in another run, which also tries writes.',
    readings: 'Locks granted to each node so far',
  },
  failover: {
    title: 'Failover',
    watch:
      'The master n0 loses power at 6 s. The masters n1 and n2 agree on FAIL, ' +
      'and then vote for its replica n3.',
    knob: 'Node timeout in seconds',
    source:
      'Measured in another run. In the picture, packets are slower and n0 fails at another ' +
      'moment between two pings, so its times differ.',
    readings: 'Owner of slot 12182 · its epoch (?: the cluster is down)',
  },
  slot: {
    title: 'A slot moves',
    watch:
      'At 3 s, n0 takes slot 12182 with the highest epoch. ' +
      'Each node that hears the claim drops the old owner.',
    knob: 'Nodes',
    source:
      'Measured in another run. In the picture, packets are slower, so that you can follow ' +
      'them.',
    readings: 'Owner of slot 12182 · its epoch (?: the cluster is down)',
  },
  copies: {
    title: 'Redundancy',
    watch:
      'A node repeats the news about four times for each digit of the cluster size. ' +
      'Its cost grows like log N.',
    knob: 'Nodes',
    source:
      'This is the mean of 100 other runs. The picture shows a single run, so its figures ' +
      'differ.',
  },
  zones: {
    title: 'Zones',
    watch:
      'The left half is one zone, and the right another. If nodes prefer their own zone, ' +
      'a few relays carry most of what crosses.',
    knob: 'Prefer the own zone',
    readings: 'Messages to the other zone so far',
  },
  interval: {
    title: 'Interval',
    watch:
      'A node doubles its wait after each comparison without differences, ' +
      'up to a limit that grows with the cluster. The textbook multiplies by 1 + ln N.',
    knob: 'Nodes',
    source: 'The picture shows the first minute of the measured run.',
    readings: 'Seconds between the last two comparisons (?: fewer than two so far)',
  },
  'push-sum': {
    title: 'Push-sum',
    watch:
      'In each round, a node gives half of its sum and weight to another. ' +
      'Sum ÷ weight is its estimate. In theory, the squared error halves in each round.',
    knob: 'Packet loss in percent',
  },
  service: {
    title: 'A failing check',
    watch:
      'n0 offers a service, which breaks at 4 s. Its checks notice that, ' +
      'and all stop using the service, although n0 stays alive.',
    knob: 'Nodes',
    readings: 'Health of the service, as each node knows it (?: not heard of yet)',
  },
};

const words = {
  heartbeat: 'A heartbeat is a counter that an agent keeps raising to show that it is alive.',
  round: 'A round is the time in which each node gossips once.',
  replica: 'A replica is a node with a copy of the data.',
  checksum: 'A checksum is a short number that is the same for the same data.',
  ping: 'A ping asks a node to answer.',
  incarnation: 'An incarnation is a version number that a node raises to prove that it is alive.',
  partition: 'A partition splits the network into sides that cannot reach each other.',
  quorum: 'A quorum is more than half of the nodes, so only one side can have it.',
  slot: 'A slot is one of 16,384 groups of keys. A master owns it, and its replica keeps a copy.',
  epoch: 'An epoch is the version number of a claim.',
  zone: 'A zone is a group of nodes that are close together, as in one data centre.',
  comparison: 'In a comparison, two nodes check whether they have the same data.',
  size: 'N is the number of nodes.',
  weight:
    'The weight says how many values a sum stands for. A node starts with its own value and ' +
    'weight 1.',
  check: 'A check tests at regular times whether a service works.',
};

/** The words that each step explains. */
export const WORDS: Record<StepName, readonly (keyof typeof words)[]> = {
  tables: ['heartbeat', 'round', 'size'],
  exchange: ['replica', 'round'],
  rumor: ['round', 'checksum'],
  repair: ['checksum', 'comparison'],
  timeout: ['ping', 'round', 'incarnation'],
  refutation: ['ping', 'incarnation'],
  link: ['ping', 'incarnation'],
  merge: ['partition', 'quorum'],
  quorum: ['partition', 'quorum'],
  failover: ['slot', 'epoch'],
  slot: ['slot', 'epoch'],
  copies: ['round', 'size'],
  zones: ['zone'],
  interval: ['comparison', 'size'],
  service: ['check'],
  'push-sum': ['weight', 'round'],
};

export const en = {
  words,
  lessons,
  steps,
  values: { 'power-off': 'no power' } as Record<string, string>,
  headline: 'Learn gossip in eight lessons',
  lead:
    'Watch a cluster, change one thing, and measure the answer. ' +
    'Everything is simulated in your browser.',
  all: 'Lessons',
  free: 'Free experiment',
  freeText: 'Choose the system, the size and the faults yourself.',
  parts: 'Steps',
  answer: 'Measured answer',
  measuring: 'Measuring …',
  failed: 'The measurement failed. Try another seed, or reload the page.',
  repeat: 'Repeat it in a terminal',
  copy: 'Copy',
  save: 'First save the scenario file',
  afterSaving: ', then run this in its folder:',
  shownRun: 'Measured in the run that you see.',
  seedMeans: 'The same seed gives the same random choices.',
  seed: 'Another seed',
  next: 'Next',
};
