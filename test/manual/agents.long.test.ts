import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { describePage, sampleWith, type Sample } from './samples.ts';

const PAGE = 'docs/recipes/agents.md';

function start(sample: Sample, count: number) {
  writeFileSync(join(sample.folder, 'network.mjs'), sampleWith(PAGE, '// network.mjs'));
  return Array.from({ length: count }, () => sample.start());
}

describePage(PAGE, {
  '// network.mjs': async (sample) => {
    const after = `await ask(cluster, 'fly').catch((error) => console.log(error.message));`;
    await sample.start({ after }).line(/^services.send "fly": no member offers it/);
  },
  '// agent.mjs': async (sample) => {
    const [first, second] = start(sample, 2);
    await first!.line(new RegExp(`^HELLO from ${second!.child.pid}$`));
    await second!.kill('SIGTERM');
    await first!.line(new RegExp(`^HELLO from ${first!.child.pid}$`), first!.lines.length);
    expect([await second!.ended(), first!.lines.filter((line) => line.includes('Error'))]).toEqual([
      0,
      [],
    ]);
  },
  '// deploy.test.mjs': async (sample) => {
    const [app] = start(sample, 1);
    expect([await app!.ended(), app!.lines]).toEqual([0, []]);
  },
});
