/** The command `hearsay members --watch`. */
import type { HearsayClient } from '../../../agent/client/hearsay-client.ts';
import { exitOnSignals } from '../../exit-codes.ts';
import { canRedraw, writeJson, writeLines } from '../../output.ts';
import { Screen } from '../../text/screen.ts';
import { memberScreen } from '../../text/member-screen.ts';
import { memberTable } from '../../text/member-table.ts';
import { writeObservedEvent } from './write-observed-event.ts';
import type { IsWanted } from './member-filter.ts';
import { WatchedMembers } from './watched-members.ts';

/** Shows the members and their changes until Ctrl-C. Rejects if no agent answers at the start. */
export async function watchMembers(
  client: HearsayClient,
  filter: IsWanted,
  isJson: boolean,
): Promise<void> {
  const members = new WatchedMembers(filter);
  members.replaceAll(await client.members(true));
  if (!isJson && canRedraw()) await drawMembers(client, members);
  else await printChanges(client, members, isJson);
}

/** Redraws the table after each change, and every second for the times in it. */
async function drawMembers(client: HearsayClient, members: WatchedMembers): Promise<void> {
  let problem: string | undefined;
  const screen = new Screen(process.stdout, process.env, (rows, columns) =>
    memberScreen({ members: members.list, problem, now: Date.now(), rows, columns }),
  );
  process.once('exit', () => screen.close());
  exitOnSignals();
  screen.open();
  const refresh = async (): Promise<void> => {
    try {
      members.replaceAll(await client.members(true));
      problem = undefined;
    } catch (error) {
      problem = (error as Error).message;
    }
    screen.draw();
    setTimeout(() => void refresh(), REFRESH_MS).unref();
  };
  void refresh();
  try {
    for await (const event of client.liveEvents()) {
      if (event.type === 'disconnected') problem = event.message;
      else members.apply(event, Date.now());
      screen.drawSoon();
    }
  } finally {
    screen.close(); // The agent may refuse, for example after a change of its tokens.
  }
}

async function printChanges(
  client: HearsayClient,
  members: WatchedMembers,
  isJson: boolean,
): Promise<void> {
  exitOnSignals();
  if (isJson) writeJson({ type: 'members', members: members.list });
  else writeLines(memberTable(members.list, Date.now()));
  let isReachable = true;
  for await (const event of client.liveEvents()) {
    if (event.type === 'disconnected') {
      writeObservedEvent({ type: 'unreachable', error: new Error(event.message) }, isJson);
    } else {
      if (!isReachable) writeObservedEvent({ type: 'reachable' }, isJson);
      for (const change of members.apply(event, Date.now())) writeObservedEvent(change, isJson);
    }
    isReachable = event.type !== 'disconnected';
  }
}

/** Round trips change with each probe, once a second by default. */
const REFRESH_MS = 1000;
