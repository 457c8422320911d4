/** Says on stderr what a list leaves out, so that it doesn't look healthy during an outage. */
import type { HearsayClient } from '../../agent/client/hearsay-client.ts';
import type { ClusterStatus } from '../../agent/client/status/cluster-status.ts';
import { missingText } from '../../cluster/discovery/port-watches.ts';
import { writeError } from '../output.ts';
import { counted } from '../text/quantities.ts';

export function reportDead(count: number, advice = 'see `hearsay status`'): void {
  if (count > 0) writeError(`${counted(count, 'dead member')} not included: ${advice}`);
}

/** For results that cover only live members. A failure here must not fail the command. */
export async function reportAllDead(client: HearsayClient): Promise<void> {
  reportDead((await quickStatus(client))?.members.dead ?? 0);
}

/** @param service undefined for all services */
export async function reportLost(client: HearsayClient, service?: string): Promise<void> {
  const status = await quickStatus(client);
  const lost = (status?.services ?? [])
    .filter(({ name }) => name === (service ?? name))
    .reduce((sum, counts) => sum + counts.lost, 0);
  if (lost === 0) return;
  writeError(`${counted(lost, 'instance')} on dead members not included: see \`hearsay status\``);
}

async function quickStatus(client: HearsayClient): Promise<ClusterStatus | undefined> {
  return client.status({ isMinimal: true }).catch(() => undefined);
}

/** Names the running processes that haven't joined. A failure must not fail the command. */
export async function reportMissing(client: HearsayClient): Promise<void> {
  for (const one of await client.missing().catch(() => [])) writeError(missingText([one]));
}
