/** `get`, `set`, `delete` and `watch` for state, the same under `map`, and `aggregate`. */
import type { Command } from 'commander';
import { checkedName } from '../../agent/client/hearsay-client.ts';
import { encodeContent } from '../../agent/control/control-content.ts';
import type { DataScope, HearsayClient } from '../../agent/client/hearsay-client.ts';
import type { ListedEntry } from '../../agent/client/messages.ts';
import { UsageError } from '../../core/index.ts';
import {
  addClusterOptions,
  addControlOptions,
  print,
  withAgent,
  withCluster,
} from '../control/control-options.ts';
import { reportAllDead } from '../control/left-out.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { ExitCode } from '../exit-codes.ts';
import { writeContent, writeError, writeJson } from '../output.ts';
import { entryLine, watchLine } from '../text/content-text.ts';
import { addValueType, readValue, type ValueFlags } from '../value.ts';

interface ReadFlags extends ControlFlags {
  readonly of?: string;
  readonly all?: boolean;
}
interface WriteFlags extends ControlFlags, ValueFlags {}
/** Selects by flags between the map and the state of a member. */
type ScopeOf = (flags: ReadFlags) => DataScope;

export function registerState(program: Command): void {
  const stateScope: ScopeOf = (flags) => (flags.of === undefined ? 'state' : { member: flags.of });
  const member = ['--of <member>', "read this member's state (default: the daemon's own)"] as const;
  addGet(program, stateScope, "print a member's state, or one key of it")
    .option(...member)
    .option('--all', 'print the state of all live members')
    .addHelpText('after', GET_HELP);
  addSet(
    program,
    'state',
    "set a key in the daemon's state, which all members can read",
  ).addHelpText('after', SET_HELP);
  addDelete(program, 'state', "delete a key from the daemon's state");
  addWatch(program, stateScope, "print a member's state, then stream changes").option(...member);
  addAggregate(program);

  const map = program.command('map').description('read and change the map shared by all members');
  map.addHelpText('after', MAP_HELP);
  addGet(map, () => 'map', 'print one key, or all');
  addSet(map, 'map', 'write a key; the last writer wins');
  addDelete(map, 'map', 'delete a key');
  addWatch(map, () => 'map', 'print the map, then stream changes');
}

function addGet(to: Command, scopeOf: ScopeOf, description: string): Command {
  return addClusterOptions(to.command('get'))
    .description(description)
    .argument('[key]', 'print only the value of this key')
    .action(async (key: string | undefined, flags: ReadFlags) => {
      await withCluster(flags, async (client) => {
        if (flags.all === true) return printAllMembers(client, key, flags);
        if (key === undefined) {
          const entries = await client.entries(scopeOf(flags));
          entries.sort((a, b) => (a.key < b.key ? -1 : 1));
          print(flags, entries, entries.map(entryLine));
          return;
        }
        const content = await client.get(scopeOf(flags), key);
        if (flags.json === true) writeJson({ key, ...encodeContent(content) });
        else writeContent(content);
      });
    });
}

/** Prints the entries of all live members, each with the name of its member. */
async function printAllMembers(
  client: HearsayClient,
  key: string | undefined,
  flags: ReadFlags,
): Promise<void> {
  if (flags.of !== undefined) {
    throw new UsageError('BAD_OPTION', '--all: cannot be combined with --of');
  }
  const found: (ListedEntry & { readonly member: string })[] = [];
  for (const { name: member } of await client.members()) {
    const entries = await client.entries({ member }, key);
    const wanted = entries.filter((entry) => key === undefined || entry.key === key);
    for (const entry of wanted.sort((a, b) => (a.key < b.key ? -1 : 1))) {
      found.push({ member, ...entry });
    }
  }
  const lines = found.map(({ member, ...entry }) => `${member}  ${entryLine(entry)}`);
  print(flags, found, lines);
  await reportAllDead(client);
}

function parseKey(text: string): string {
  return checkedName('key', text);
}

function addAggregate(to: Command): Command {
  return addClusterOptions(to.command('aggregate'))
    .description('print count, sum, min, max and mean of a key across live members')
    .argument('<key>', 'state key to aggregate', parseKey)
    .addHelpText('after', AGGREGATE_HELP)
    .action(async (key: string, flags: ControlFlags) => {
      const aggregate = await withCluster(flags, async (client) => {
        await reportAllDead(client);
        return client.aggregate(key);
      });
      const { skipped, ...numbers } = aggregate;
      const lines = Object.entries(numbers).map(([name, value]) => `${name.padEnd(9)}${value}`);
      if (skipped > 0) lines.push(`skipped  ${skipped} non-numeric: see \`hearsay get --all\``);
      print(flags, aggregate, lines);
    });
}

/** A guest writes only the map, because its state would end with the command. */
const WRITERS = {
  state: { addOptions: addControlOptions, withClient: withAgent },
  map: { addOptions: addClusterOptions, withClient: withCluster },
};

function addSet(to: Command, scope: 'state' | 'map', description: string): Command {
  const { addOptions, withClient } = WRITERS[scope];
  return addValueType(addOptions(to.command('set')))
    .description(description)
    .argument('<key>', 'name of the key, 1 to 256 bytes', parseKey)
    .argument('[value]', 'text or JSON')
    .option('--file <path>', 'read the value from this file, or - for stdin')
    .addHelpText('after', '\nA daemon with --data-dir writes the value to disk within a second.')
    .action(async (key: string, value: string | undefined, flags: WriteFlags) => {
      const content = await readValue(value, flags);
      await withClient(flags, async (client) => client.set(scope, key, content));
      print(flags, { key, ...encodeContent(content) }, []);
    });
}

function addDelete(to: Command, scope: 'state' | 'map', description: string): Command {
  const { addOptions, withClient } = WRITERS[scope];
  return addOptions(to.command('delete'))
    .description(description)
    .argument('<key>', 'name of the key', parseKey)
    .action(async (key: string, flags: ControlFlags) => {
      const deleted = await withClient(flags, async (client) => client.delete(scope, key));
      print(flags, { key, deleted }, []);
      if (deleted) return;
      writeError(`nothing deleted: there is no key ${key}`);
      process.exitCode = ExitCode.Failed;
    });
}

function addWatch(to: Command, scopeOf: ScopeOf, description: string): Command {
  return addClusterOptions(to.command('watch'))
    .description(description)
    .argument('[prefix]', 'only keys with this prefix')
    .action(async (prefix: string | undefined, flags: ReadFlags) => {
      await withCluster(flags, async (client) => {
        for await (const notice of client.watch(scopeOf(flags), prefix)) {
          print(flags, notice, [watchLine(notice, Date.now())]);
        }
      });
    });
}

const GET_HELP = `
Strings and bytes are printed as is, and other values as JSON. Control
characters are escaped on a terminal. A member's state stays readable for a day
after it fails or leaves.

Examples:
  hearsay get
  hearsay get --of web-2
  hearsay get --of web-2 load
  hearsay get --all load`;
const AGGREGATE_HELP = `
Examples:
  hearsay aggregate load
  hearsay aggregate connections --json | jq .sum`;
const SET_HELP = `
\`hearsay get\` prints what was set. Programs receive objects, arrays, true,
false, null and numbers such as 0.7 as JSON. Anything else, including 1.10, is a
string, as is any value set with --as text.

Other members see changes in about a second. Without --data-dir, the state is
lost when the daemon stops.

Examples:
  hearsay set load 0.7
  hearsay set version 1.10
  hearsay set release '{"sha":"5f0c1a2b"}'
  hearsay set zone 1 --as text
  hearsay set logo --file logo.png`;
const MAP_HELP = `
Every member can read and write the map. If two writes to a key conflict, the
later one wins, based on the writers' clocks. Writes from a clock more than five
minutes ahead are rejected. If no daemon is running, this uses the application
in this folder.

Examples:
  hearsay map set flags/dark true
  hearsay map get flags/dark
  hearsay map watch flags/`;
