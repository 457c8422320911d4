import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Program } from '../../support/program.ts';
import { eventually } from '../../live/security/nodes.ts';

const program = new Program();

test('an agent keeps its --zone, and runs a command when another zone is lost', async () => {
  const file = join(program.folder, 'lost');
  const hook = `zone-lost=echo "$HEARSAY_EVENT_ZONE" >> "${file}"`;
  const a = await program.agent('a', ['--zone', 'east', '--tag', 'role=db', '--on', hook]);
  const b = await program.agent('b', ['--join', a.address], { env: { HEARSAY_ZONE: 'west' } });
  expect(program.run(['tags', '--name', 'a', '--remove', 'zone']).code).toBe(2);
  expect(program.run(['members', '--name', 'b']).out).toContain('role=db zone=east');
  const info = (): string => program.run(['info', '--name', 'a']).out;
  expect(info()).toMatch(/quality +sound\nzones +on; this node is in east\n/);
  expect(info()).toMatch(/ east: 1 member, relay a\n +west: 1 member, relay b\n/);
  b.child.kill('SIGKILL');
  await eventually(() => expect(readFileSync(file, 'utf8')).toBe('west\n'));
  expect(info()).toContain('west: LOST');
});
