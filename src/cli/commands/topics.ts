/** The commands `event` and `trace`. */
import type { Command } from 'commander';
import { checkedName } from '../../agent/client/hearsay-client.ts';
import { encodeContent } from '../../agent/control/control-content.ts';
import { UsageError } from '../../core/index.ts';
import {
  addClusterOptions,
  addControlOptions,
  print,
  withAgent,
  withCluster,
} from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { integerBetween } from '../flags.ts';
import { followLine } from '../text/content-text.ts';
import { addValueType, readValue, type ValueFlags } from '../value.ts';
import type { Trace, TraceNode } from '../../features/topics/api/trace.ts';

interface EventFlags extends ControlFlags, ValueFlags {
  readonly key?: string;
  readonly trace?: boolean;
  readonly follow?: boolean;
  readonly replay?: boolean;
}
interface TraceFlags extends ControlFlags {
  readonly list?: boolean;
}

export function registerTopics(program: Command): void {
  addValueType(addClusterOptions(program.command('event')))
    .description('publish an event to all members, or follow a topic')
    .argument('<topic>', 'name of the topic, 1 to 128 bytes', (text) => checkedName('topic', text))
    .argument('[value]', 'text or JSON, at most 1 MiB')
    .option('--file <path>', 'read the value from this file, or - for stdin')
    .option('--key <key>', 'replace unsent events that have the same key')
    .option('--trace', 'record the path to each member, for `hearsay trace`')
    .option('--follow', "print the topic's events until the daemon stops")
    .option('--replay', 'with --follow: first print the events the cluster has retained')
    .addHelpText('after', EVENT_HELP)
    .action(async (topic: string, value: string | undefined, flags: EventFlags) => {
      if (flags.follow === true) return followTopic(topic, value, flags);
      if (flags.replay === true) {
        throw new UsageError('BAD_OPTION', '--replay: use it together with --follow');
      }
      const { key, trace } = flags;
      const content = await readValue(value, flags);
      await withCluster(flags, async (client) => {
        await client.publish(topic, { ...encodeContent(content), key, trace });
      });
      print(flags, { topic, ...encodeContent(content) }, []);
    });
  addControlOptions(program.command('trace'))
    .description('show how an event published with --trace reached each member')
    .argument('[member]', 'publisher of the event (default: the newest traced event)')
    .argument(
      '[number]',
      "the event's sequence number for that publisher",
      integerBetween(1, 2 ** 52),
    )
    .option('--list', 'list the traced events that the daemon has kept')
    .addHelpText('after', TRACE_HELP)
    .action(async (origin: string | undefined, seq: number | undefined, flags: TraceFlags) => {
      await withAgent(flags, async (client) => {
        if (flags.list === true) {
          const traced = await client.traced();
          const lines = traced.map((event) => `${event.origin} ${event.seq} ${event.topic}`);
          print(flags, traced, lines);
          return;
        }
        const trace = await client.trace({ origin, seq });
        print(flags, trace, traceLines(trace));
      });
    });
}

async function followTopic(
  topic: string,
  value: string | undefined,
  flags: EventFlags,
): Promise<void> {
  if (value !== undefined) {
    throw new UsageError('BAD_OPTION', '--follow: does not publish, so it takes no value');
  }
  await withCluster(flags, async (client) => {
    for await (const message of client.follow(topic, flags.replay === true)) {
      print(flags, message, [followLine(message, Date.now())]);
    }
  });
}

const EVENT_HELP = `
Members receive each publisher's events once and in order, and fetch missed
events after a network failure. The cluster retains the last 4,096 events or
8 MB per publisher.
If no daemon is running, this uses the application in this folder.

Examples:
  hearsay event deploy '{"sha":"5f0c1a2b"}'
  hearsay event deploy --follow --replay
  hearsay event deploy done --trace && hearsay trace`;
const TRACE_HELP = `
Each member uses its own clock, so clock skew affects the times.

Examples:
  hearsay trace
  hearsay trace web-1 12 --json`;

/** The members that an event reached, as a tree: each below the member that sent it. */
export function traceLines({ origin, roots, seq, silent, topic }: Trace): string[] {
  const lines = [`event ${seq} from ${origin} on ${topic}`];
  for (const root of roots) addNode(lines, root, '', '');
  if (silent.length > 0) lines.push(`no report from: ${silent.join(', ')}`);
  return lines;
}

function addNode(lines: string[], node: TraceNode, branch: string, indent: string): void {
  lines.push(`${branch}${nodeLine(node)}`);
  node.children.forEach((child, i) => {
    const isLast = i === node.children.length - 1;
    addNode(
      lines,
      child,
      `${indent}${isLast ? '└─ ' : '├─ '}`,
      `${indent}${isLast ? '   ' : '│  '}`,
    );
  });
}

function nodeLine({ atMs, heldMs, member, path }: TraceNode): string {
  if (path === undefined) return `${member}  published`;
  return `${member}  +${atMs} ms  ${PATH_TEXTS[path]}, forwarded after ${heldMs} ms`;
}

const PATH_TEXTS = {
  eager: 'pushed',
  retransmit: 'retransmitted',
  fetch: 'fetched',
  replay: 'replayed',
};
