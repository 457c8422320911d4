/** `tuning.lostAfterMs` in a cluster with 0.7, which doesn't know the option or its notices. */
import { test } from 'vitest';
import { hashText } from '../../src/core/index.ts';
import { drawSecret } from '../../src/entries/net.ts';
import { eventually, ipOf, KernelLab, PORT } from '../kernel/kernel-lab.ts';
import { LabAgent } from '../kernel/lab-agent.ts';
import { RELEASE_0_7 } from './build.ts';
import { requireRelease } from './required-release.ts';

/** In ring order. The last one loses its machine, and the three before it are its observers. */
const NAMES = ['a', 'b', 'c', 'd', 'e'].toSorted((a, b) => hashText(a) - hashText(b));
/** Leaves a busy machine enough time for the early verdict. */
const TUNING = { suspicionAlpha: 10 };
/** A busy machine causes these, whatever the builds. */
const LOAD_EFFECTS = /the event loop was blocked| is unsound/;

requireRelease(RELEASE_0_7);

test.concurrent.for([
  { role: 'receives the verdict', oldIndex: 0, isEarly: true },
  { role: 'is an observer, and never votes', oldIndex: 2, isEarly: false },
])('all detect a lost machine if a 0.7 member $role', async ({ oldIndex, isEarly }, context) => {
  const { expect } = context;
  const lab = await KernelLab.open(context, NAMES.length);
  const secret = drawSecret();
  const agents: LabAgent[] = [];
  for (const [i, name] of NAMES.entries()) {
    const seeds = i === 0 ? [] : [`${ipOf(1)}:${PORT}`];
    const tuning = i === oldIndex ? TUNING : { ...TUNING, lostAfterMs: 2000 };
    const config = { name, bind: `${ipOf(i + 1)}:${PORT}`, seeds, secret, tuning };
    const program = i === oldIndex ? RELEASE_0_7.program() : undefined;
    agents.push(await LabAgent.start(context, lab.host(i + 1), config, program));
  }
  for (const { client } of agents)
    await eventually(async () => expect(await client.members()).toHaveLength(NAMES.length));

  const link = `to${NAMES.length}`;
  await lab.router.filter([`iifname ${link} drop`, `oifname ${link} drop`]);
  const survivors = agents.slice(0, -1);
  for (const agent of survivors)
    await eventually(() => expect(agent.failures).toMatchObject([{ member: NAMES.at(-1) }]));
  expect(survivors.map(({ failures }) => failures[0]!.lost === true)).toEqual(
    survivors.map((_, i) => isEarly && i !== oldIndex),
  );

  const { client, log } = agents[oldIndex]!;
  const warnings = log.filter(
    ({ level, message }) => /warn|error/.test(level) && !LOAD_EFFECTS.test(message),
  );
  expect(warnings).toMatchObject([{ event: 'member-failed' }]);
  const { counters, load } = await client.info();
  const rejections = Object.entries({ ...counters.rejected, ...load!.turnedAway });
  expect(rejections.filter(([, count]) => count > 0)).toEqual([]);
});
