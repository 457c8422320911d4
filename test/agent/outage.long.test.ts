/** The manual's mail hook and the text log, in a real agent among 1,000 members. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, test, vi } from 'vitest';
import { startCrowd } from '../support/crowd/start-crowd.ts';
import { root } from '../support/ensure-built.ts';
import { Program } from '../support/program.ts';

const program = new Program();
const path = (name: string): string => join(program.folder, name);
const linesOf = (name: string): string[] => readFileSync(path(name), 'utf8').match(/.+/g) ?? [];

test('a lost zone causes one mail and one summary, and a deploy causes neither', async (t) => {
  const manual = readFileSync(join(root, 'docs/guide/agent.md'), 'utf8');
  const command = /--on 'member-batch=(.+)'/.exec(manual)![1]!;
  expect(manual).toContain(`member-batch: ${command}\n`);
  const record = 'printenv HEARSAY_SUMMARY >> summaries; cat >> unread';
  writeFileSync(path('agent.yaml'), `on:\n  member-batch: ${command}; ${record}`);
  const mail = `#!/bin/sh\ncat >> bodies; printf '%s\\n' "$2" >> subjects`;
  writeFileSync(path('mail'), mail, { mode: 0o700 });
  for (const name of ['subjects', 'unread']) writeFileSync(path(name), '');
  const zone = 'c"$(echo x)\n\u001B';
  const crowd = await startCrowd(t, 1000, {
    profile: (_, i) => ({ tags: { zone: i < 700 ? 'a' : zone } }),
  });
  const { child } = await program.agent('ops', [...crowd.agentFlags, '--config', 'agent.yaml'], {
    cwd: program.folder,
    env: { PATH: `${program.folder}:${process.env['PATH']}` },
  });
  const log: string[] = [];
  createInterface(child.stderr).on('line', (line) => line.includes('failed') && log.push(line));

  await crowd.replace(crowd.members.slice(100, 200));
  await vi.waitUntil(() => linesOf('unread').length >= 1200, 30_000);
  expect([...linesOf('subjects'), ...log]).toEqual([]);

  await crowd.fail(crowd.where({ zone }), { suspectMs: 0 });
  await vi.waitUntil(() => log.length > 5 && linesOf('subjects').length > 0, 30_000);
  const cause = expect.stringContaining(String.raw`zone=c"$(echo x)\u{a}\u{1b}`) as unknown;
  expect(linesOf('subjects')).toEqual([cause]);
  expect(log.slice(5)).toEqual([cause]);
  const events = [...linesOf('unread'), ...linesOf('bodies')];
  expect(events.filter((line) => line.includes('"member-failed"'))).toHaveLength(300);

  await crowd.restart(crowd.where({ zone }));
  await vi.waitUntil(() => linesOf('summaries').at(-1)!.startsWith('All'), 30_000);
  expect(linesOf('summaries').at(-1)).toEqual(cause);
  expect(linesOf('subjects')).toHaveLength(1);
});
