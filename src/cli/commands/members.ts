import type { Command } from 'commander';
import type { HearsayClient } from '../../agent/client/hearsay-client.ts';
import { UsageError } from '../../core/index.ts';
import { addClusterOptions, print, withCluster } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { reportDead, reportMissing } from '../control/left-out.ts';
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
    .description("list cluster members, or show one member's history")
    .argument('[member]', 'name of one member')
    .option('--all', 'also list dead, left and evicted members')
    .option('--tag <key=value...>', 'only members with these tags')
    .option('--status <status...>', 'only members with one of these statuses', parseStatuses)
    .option('--watch', 'show changes until Ctrl-C: in place on a terminal, otherwise line by line')
    .addHelpText(
      'after',
      `
"rtt" is the typical ping time, and "since" is the time since the status
changed. "dead" means declared failed (the member-failed event). An "unsound"
member is running but degraded: it is often suspected ("quality" in JSON).
--status sound lists the other live members.

Dead members, and running processes that haven't joined, are noted on stderr.
Pass a name to see a member's history, why it was last suspected, and what to
check. With --watch, members that fail or leave stay in the list.

If no daemon is running, this shows the application in this folder, taking the
history and "since" from its oldest processes.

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
    writeError('the daemon has no members yet because no seed has accepted it');
    if (flags.json !== true) return;
  }
  const members = known.filter((member) => filter(member));
  members.sort((a, b) => (a.name < b.name ? -1 : 1));
  print(flags, members, memberTable(members, Date.now(), tableColumns()));
  const hidden = known.filter((one) => one.status === 'dead' && !filter(one) && filter(one, true));
  reportDead(hidden.length, 'add --all, or see `hearsay status`');
  await reportMissing(client);
}

/** @throws UsageError BAD_OPTION if there is an option for lists */
function checkOnlyMember(flags: MembersFlags): void {
  const wrong = (['watch', 'tag', 'status'] as const).find((flag) => flags[flag] !== undefined);
  if (wrong === undefined) return;
  throw new UsageError('BAD_OPTION', `--${wrong}: cannot be combined with a member name`);
}

async function showMember(client: HearsayClient, name: string, flags: MembersFlags): Promise<void> {
  const details = await client.member(name);
  print(flags, details, memberDetails(details, Date.now(), terminalColumns()));
}
