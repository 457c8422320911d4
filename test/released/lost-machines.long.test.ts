/** `tuning.lostAfterMs` in a cluster with a member of the last release. */
import { test } from 'vitest';
import { hashText } from '../../src/core/index.ts';
import { drawSecret } from '../../src/live/net/secret.ts';
import { eventually, ipOf, KernelLab, PORT } from '../kernel/kernel-lab.ts';
import { LabAgent } from '../kernel/lab-agent.ts';
import { LAST_RELEASE } from './build.ts';
import { requireRelease } from './required-release.ts';

/** In ring order. The last one loses its machine, and the three before it are its observers. */
const NAMES = ['a', 'b', 'c', 'd', 'e'].toSorted((a, b) => hashText(a) - hashText(b));
/** The long suspicion leaves a busy machine enough time for the early verdict. */
const TUNING = { lostAfterMs: 2000, suspicionAlpha: 10 };
/** A busy machine causes these, whatever the builds. */
const LOAD_EFFECTS = /the event loop was blocked| is unsound/;

requireRelease();

test.concurrent.for([
  { role: 'receives the verdict', oldIndex: 0 },
  { role: 'is an observer', oldIndex: 2 },
])('all detect a lost machine if an old member $role', async ({ oldIndex }, context) => {
  const { expect } = context;
  const lab = await KernelLab.open(context, NAMES.length);
  const secret = drawSecret();
  const agents: LabAgent[] = [];
  for (const [i, name] of NAMES.entries()) {
    const seeds = i === 0 ? [] : [`${ipOf(1)}:${PORT}`];
    const config = { name, bind: `${ipOf(i + 1)}:${PORT}`, seeds, secret, tuning: TUNING };
    const program = i === oldIndex ? LAST_RELEASE.program() : undefined;
    agents.push(await LabAgent.start(context, lab.host(i + 1), config, program));
  }
  for (const { client } of agents)
    await eventually(async () => expect(await client.members()).toHaveLength(NAMES.length));

  const link = `to${NAMES.length}`;
  await lab.router.filter([`iifname ${link} drop`, `oifname ${link} drop`]);
  const survivors = agents.slice(0, -1);
  for (const agent of survivors)
    await eventually(() => expect(agent.failures).toMatchObject([{ member: NAMES.at(-1) }]));
  for (const { failures } of survivors) expect(failures).toMatchObject([{ lost: true }]);

  const { client, log } = agents[oldIndex]!;
  const warnings = log.filter(
    ({ level, message }) => /warn|error/.test(level) && !LOAD_EFFECTS.test(message),
  );
  expect(warnings).toMatchObject([{ event: 'member-failed' }]);
  const { counters, load } = await client.info();
  const rejections = Object.entries({ ...counters.rejected, ...load!.turnedAway });
  expect(rejections.filter(([, count]) => count > 0)).toEqual([]);
});
