import { listed } from './finding-texts.ts';

type Names = readonly string[];

/** Texts of `hearsay sim compare` without a file. */
export const englishComparison = {
  to: ' to ',
  answer: {
    failures: { 'power-off': 'a power failure', crash: 'a crash' },
    alone: (failure: string, design: string, seconds: string) =>
      `With ${design}, all nodes detect ${failure} in ${seconds} s.`,
    leaders: (failure: string, first: Names, seconds: string, rest: Names, later: string) =>
      (first.length === 1
        ? `${first[0]} detects ${failure} soonest, in ${seconds} s; `
        : `${listed(first)} detect ${failure} soonest, in ${seconds} s, with no clear winner; `) +
      `${rest.length === 1 ? `${rest[0]} takes` : 'the others take'} ${later} s.`,
    unclear: (failure: string, seconds: string, runs: number) =>
      `The protocols detect ${failure} in ${seconds} s, with no clear winner after ${runs} runs.`,
    once: (failure: string, ends: readonly (readonly [design: string, seconds: string])[]) =>
      `Detecting ${failure} took from ` +
      `${ends.map(([design, seconds]) => `${seconds} s (${design})`).join(' to ')}.`,
    oneRun: 'There is no clear winner after one run.',
    ahead: (design: string) => `So far, ${design} was always fastest; raise --runs to confirm it.`,
    none: (failure: string, seconds: number) =>
      `No protocol reliably detects ${failure} within ${seconds} s.`,
  },
  head: (nodes: number, runs: number) =>
    `${runs === 1 ? 'One run' : `Medians of ${runs} runs`} with ${nodes} simulated nodes. ` +
    'Times are in seconds.',
  ranges: 'Minimum and maximum over all runs. Where ranges overlap, a difference may be noise.',
  columns: {
    design: 'design',
    crash: 'crash',
    power: 'power',
    join: 'join',
    deaths: 'deaths',
    split: 'split',
    merged: 'merged',
  },
  meanings: {
    crash: 'until all nodes stop using a crashed process: it is unreachable in Akka, or dead',
    power: 'until all nodes stop using a powered-off machine',
    join: 'until all nodes know about a new member',
    deaths:
      'how often one healthy node declared another dead while a tenth of the nodes had their ' +
      'messages held back (unlike in a pause, their timers kept running)',
    split: 'until both sides of a partition declare each other dead',
    merged: 'from the end of the partition until the cluster is whole again',
  },
  observed: (seconds: number) => ` (observed for ${seconds} s)`,
  size: (nodes: number) => `n=${nodes}`,
  traffic: 'membership bytes per second sent by each node in an idle cluster of n nodes',
  unmeasured: 'not measured: nodes stopped, or the runs are missing or failed',
  rate: (design: string, deaths: number) => `${design}: ${deaths} false deaths per minute.`,
  formed: (times: readonly string[]) => `Seconds until a new cluster forms: ${times.join(', ')}.`,
  models:
    'The other systems are simulated models, with default settings unless noted. ' +
    'docs/lab/systems.md checks the models against real clusters.',
  realSerf: 'Real Serf agents merge sooner, and pausing them causes no false deaths.',
  realRedis: 'Real Redis nodes take two to four times as long to merge.',
  resolver: (seconds: string) =>
    'Akka runs here with its split brain resolver, which is off by default. It removes a ' +
    `powered-off machine after ${seconds} s; without it, no node is removed or stopped.`,
  oldAkka:
    "Runs saved by hearsay 0.6 or earlier don't record when Akka stops using a failed node, so " +
    'its crash and power times leave them out. Run the comparison again to measure it.',
  stopped: (design: string, nodes: number) =>
    `${design}: ${nodes} nodes stop during the partition.`,
  unfinished: (design: string, column: string, count: number, runs: number) =>
    `${design}, ${column}: ${count} of ${runs} runs didn't finish.`,
  aborted: (runs: number) =>
    `Runs that ended early with an error (counted as unfinished): ${runs}.`,
  summary: {
    undetected: (design: string) =>
      `With ${design}, some nodes still list the powered-off machine when the run ends.`,
    bytes: (bytes: string, nodes: number) =>
      `In an idle cluster of ${nodes} nodes, each sends ${bytes} bytes per second.`,
  },
  overview: 'Protocol comparison',
  charts: {
    lines: 'Grey lines show the range of the runs. Where they overlap, a difference may be noise.',
    kinds: { median: 'median', unfinished: "didn't finish" },
    seconds: 'seconds',
    axis: (label: string, seconds: number) => `${label} (observed for ${seconds} s)`,
    power: {
      title: 'How soon do all nodes stop using a powered-off machine?',
      caption: 'The machine stops responding. Grey lines show the range of the runs.',
    },
    crash: {
      title: 'How soon do all nodes stop using a crashed process?',
      caption: 'The machine still refuses connections, which some protocols notice.',
    },
    join: {
      title: 'How soon do all nodes see a new member?',
      caption: 'One node joins a running cluster.',
    },
    start: {
      title: 'How soon does a new cluster form?',
      caption: 'All nodes start at the same time, with one seed.',
    },
    traffic: {
      title: 'How much does a node send?',
      caption:
        "The cluster is idle. All protocols use hearsay's envelopes and connection handshakes. " +
        'IP, UDP and TCP headers are not counted.',
      nodes: 'nodes',
      bytes: 'bytes per second',
    },
    deaths: {
      title: 'Do held-back messages cause false deaths?',
      caption:
        'To provoke false deaths, a tenth of the nodes have their messages held back for 32 s at ' +
        'a time. Unlike in a pause, their timers keep running.',
      rate: 'per minute',
    },
    partition: {
      title: 'What happens in a partition?',
      caption: 'A third of the nodes are cut off for 90 s. Bars show medians.',
      seconds: 'seconds since the partition began',
      heals: 'network heals',
      merged: (seconds: string) => `merged in ${seconds} s`,
      stopped: (nodes: number) => `${nodes} nodes stopped`,
      phases: {
        unaware: 'other side alive or suspect',
        separate: 'each side on its own',
        apart: 'still apart',
        merged: 'one cluster',
      },
    },
  },
};
