import { listenToAll, missingOf, useAll, type Round } from '../support/every-feature.ts';
import { eventually } from './kernel-lab.ts';
import type { MemberProcess } from './member-process.ts';

/** Returns a function that uses each feature between all members, with values of these sizes. */
export async function prepareRounds(members: readonly MemberProcess[]) {
  await Promise.all(members.map(async (member) => member.run(listenToAll)));
  let count = 0;
  return async (sizes: readonly number[]): Promise<void> => {
    const round: Round = { id: `${++count}`, names: members.map(({ name }) => name), sizes };
    await Promise.all(members.map(async (member) => member.run(useAll, round)));
    for (const member of members) {
      await eventually(async () => {
        const missing = await member.run(missingOf, round);
        if (missing.length > 0) throw new Error(`${member.name} lacks ${missing.join(', ')}`);
      });
    }
  };
}
