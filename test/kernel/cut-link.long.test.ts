import { test } from 'vitest';
import { ipOf, KernelLab } from './kernel-lab.ts';
import type { MemberProcess } from './member-process.ts';

/** Sends messages at once. Resolves with the lengths of the replies. */
async function echo(from: MemberProcess, to: MemberProcess): Promise<number[]> {
  return from.run(
    async ({ cluster }, name, sizes) =>
      Promise.all(
        sizes.map(async (size) => {
          const reply = await cluster.send(name, 'echo', 'x'.repeat(size), { timeoutMs: 60_000 });
          return (reply as string).length;
        }),
      ),
    to.name,
    SIZES,
  );
}

const SIZES = [1, 2000, 300_000];

test.concurrent.for(['before', 'after'])(
  'a third member relays if the link of two drops all %s their first message',
  async (when, context) => {
    const { expect } = context;
    const lab = await KernelLab.open(context, 3);
    const [relay, b, c] = (await lab.startAll()) as [MemberProcess, MemberProcess, MemberProcess];
    if (when === 'after') await echo(b, c);
    const pair = `{ ${ipOf(2)}, ${ipOf(3)} }`;
    await lab.router.filter([`ip saddr ${pair} ip daddr ${pair} drop`]);
    for (let round = 0; round < 3; round++) {
      expect([await echo(b, c), await echo(c, b)]).toEqual([SIZES, SIZES]);
      await new Promise((resolve) => setTimeout(resolve, 2000));
    }
    const oneWarning = [expect.stringMatching(/n1.* is relaying/)];
    const reports = [relay, b, c].map(({ warnings }) =>
      warnings.filter((text) => /relaying|UDP|failed/.test(text)),
    );
    expect(reports).toEqual([[], oneWarning, oneWarning]);

    // Without the relay, only the direct way is left.
    await lab.router.filter([]);
    await relay.kill();
    expect([await echo(b, c), await echo(c, b)]).toEqual([SIZES, SIZES]);
  },
);
