import type { Command } from 'commander';
import type { HearsayClient } from '../../agent/client/hearsay-client.ts';
import { UsageError } from '../../core/index.ts';
import { missingText } from '../../features/missing/api.ts';
import { addClusterOptions, print, withCluster } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { memberFilter, parseStatuses } from './members/member-filter.ts';
import type { IsWanted, MemberFilter } from './members/member-filter.ts';
import { watchMembers } from './members/watch-members.ts';
import { writeError, tableColumns, terminalColumns } from '../output.ts';
import { memberDetails } from '../text/member-details.ts';
import { memberTable } from '../text/member-table.ts';

interface MembersFlags extends ControlFlags, MemberFilter {
  readonly watch?: boolean;
}

export function registerMembers(program: Command): void {
  addClusterOptions(program.command('members'))
    .description('list the members of the cluster, or show the history of one')
    .argument('[member]', 'name of one member')
    .option('--all', 'also list dead, left and evicted members')
    .option('--tag <key=value...>', 'only members with these tags')
    .option('--status <status...>', 'only members with one of these statuses', parseStatuses)
    .option('--watch', 'show changes until Ctrl-C: in a terminal in place, else line by line')
    .addHelpText(
      'after',
      `
"rtt" is the usual round trip of the agent's pings, "since" the time since the
status changed. The status "dead" means: declared failed (event member-failed).
An "unsound" member runs, but is often suspected; in JSON this is its "quality".
--status sound lists the live members that are not unsound.
Processes that run but are no members are named on standard error.
For one member: its history, why it was last suspected, and what to check.
With --watch, members that fail or leave stay in the list.
Without an agent, it shows the cluster of the application in this folder.
The history and "since" then come from its oldest processes.

Examples:
  hearsay members
  hearsay members web-2
  hearsay members --tag role=web --status suspect,dead
  hearsay members --watch
  hearsay members --all --json | jq -r '.[] | select(.status == "dead").name'`,
    )
    .action(async (member: string | undefined, flags: MembersFlags) => {
      await withCluster(flags, async (client) => {
        if (member !== undefined) {
          checkOnlyMember(flags);
          return showMember(client, member, flags);
        }
        const filter = memberFilter(flags);
        if (flags.watch === true) return watchMembers(client, filter, flags.json === true);
        return listMembers(client, filter, flags);
      });
    });
}

async function listMembers(
  client: HearsayClient,
  filter: IsWanted,
  flags: MembersFlags,
): Promise<void> {
  const known = await client.members(true);
  if (known.length === 0) {
    writeError('the agent knows no members yet: no seed has accepted it');
    if (flags.json !== true) return;
  }
  const members = known.filter((member) => filter(member));
  members.sort((a, b) => (a.name < b.name ? -1 : 1));
  print(flags, members, memberTable(members, Date.now(), tableColumns()));
  // An agent of release 0.3 lacks this route.
  for (const one of await client.missing().catch(() => [])) writeError(missingText([one]));
}

/** @throws UsageError BAD_OPTION if there is an option for lists */
function checkOnlyMember(flags: MembersFlags): void {
  const wrong = (['watch', 'tag', 'status'] as const).find((flag) => flags[flag] !== undefined);
  if (wrong === undefined) return;
  throw new UsageError(
    'BAD_OPTION',
    `--${wrong}: leave out the name of the member, or this option`,
  );
}

async function showMember(client: HearsayClient, name: string, flags: MembersFlags): Promise<void> {
  const details = await client.member(name);
  print(flags, details, memberDetails(details, Date.now(), terminalColumns()));
}
