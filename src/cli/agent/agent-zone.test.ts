import { Command } from 'commander';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { joinOptionsOf } from '../../agent/options/agent-options.ts';
import { checkOptions } from '../../cluster/options/options-schema.ts';
import { withAgentOptions, type AgentFlags } from './agent-options.ts';
import { registerAgent } from '../commands/agent.ts';
import { StderrLog } from './stderr-log.ts';

const file = join(temporaryFolder(), 'agent.yaml');

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

/** Returns the error, or the zone and the warnings. */
async function outcomeOf(config: string, flags: readonly string[]): Promise<string> {
  writeFileSync(file, `name: n\n${config}\n`);
  const warn = vi.spyOn(StderrLog.prototype, 'warn').mockReturnValue();
  const program = new Command();
  registerAgent(program);
  const command = program.commands[0]!;
  command.action(() => {}).parse(['--config', file, ...flags], { from: 'user' });
  try {
    const { tags, tuning } = await withAgentOptions(
      command,
      command.opts<AgentFlags>(),
      (options) => checkOptions(joinOptionsOf(options)),
    );
    const warnings = warn.mock.calls.map(([text]) => text).filter((text) => /zone/.test(text));
    return [`${tuning?.zones === true ? 'zone' : 'tag'} ${tags['zone']}`, ...warnings].join('; ');
  } catch (error) {
    return (error as Error).message.replace(file, 'file');
  }
}

test.each([
  ['', ['--zone', 'a', '--tag', 'zone=a'], /^zone a$/],
  ['zone: a', ['--zone', 'b'], /^zone b$/],
  ['zone: a', ['--tag', 'role=db'], /^zone a$/],
  ['tags: { zone: " a" }', [], /^tag {2}a$/],
  ['zone: a', ['--zone', ''], /^--zone: the zone is empty/],
  ['', ['--zone', 'a', '--tag', 'zone=b'], /^--zone: the zone is a, but --tag says b/],
  ['zone: a\ntags: { zone: b }', [], /^file:2:7: zone: the zone is a, but tags.zone says b/],
  ['zone: a', ['--tag', 'zone=b'], /^zone b; --tag overrides zone in the file/],
  [
    'zone: a\ntuning: { zones: false }',
    [],
    /^file:2:7: zone: cannot be set while tuning.zones is false/,
  ],
  ['tuning: { zones: false }', ['--zone', 'a'], /^zone a; --zone overrides tuning.zones/],
  ['tuning: { zones: true }', [], /^file:2:18: tuning.zones: this node has no zone/],
  ['tuning: { zoneRelays: 3 }', [], /^file:2:23: zoneRelays: requires zones/],
  ['tuning: { zoneRelays: 2 }', ['--zone', 'a'], /^zone a$/],
  ['tags: { role: db }', ['--zone', 'a'.repeat(600)], /^--zone: .* exceed 502 bytes/],
  ['', ['--zone', 'a '], /^--zone: the zone has a leading or trailing space/],
  ['tags: { zone: "a\\eb" }\ntuning: { zones: true }', [], /^file:2:15: tags.zone: .* control/],
])('file %j with flags: case %#', async (config, flags, expected) => {
  expect(await outcomeOf(config, flags)).toMatch(expected);
});

test('a tag on the command line overrides the zone of the environment', async () => {
  vi.stubEnv('HEARSAY_ZONE', 'a');
  expect(await outcomeOf('', ['--tag', 'zone=b'])).toMatch(/^zone b; --tag overrides HEARSAY_ZONE/);
});
