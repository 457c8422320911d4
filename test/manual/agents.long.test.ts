import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { describePage, sampleWith, type Sample } from './samples.ts';

const PAGE = 'docs/recipes/agents.md';

function starter(sample: Sample) {
  writeFileSync(join(sample.folder, 'roles.mjs'), sampleWith(PAGE, '// roles.mjs'));
  return (file: string, ...args: string[]) =>
    sample.start({ code: sampleWith(PAGE, `// ${file}`), args, env: { PORT: '0' } });
}

describePage(PAGE, {
  '// roles.mjs': 'test/manual/agents.long.test.ts',
  '// agent.mjs': 'test/manual/agents.long.test.ts',

  '// gateway.mjs': async (sample) => {
    const start = starter(sample);
    const gateway = start('gateway.mjs');
    await gateway.line(/^\d+$/);
    const port = gateway.lines.find((line) => /^\d+$/.test(line));
    const ask = (words: number) =>
      fetch(`http://127.0.0.1:${port}/?chat=7&q=${'x+'.repeat(words)}end`);
    const early = ask(0);
    start('agent.mjs', 'planner');
    const first = start('agent.mjs', 'worker');
    expect(await (await early).text()).toMatch(/^\S+ has 2 facts on end \n$/);

    // The first turn of the conversation is longer, yet it ends first.
    const turns = [await ask(10), ask(0)] as const;
    const ended = turns.map(async (turn) => (await turn).text());
    expect(await Promise.race(ended)).toMatch(/on (x ){10}end \n$/);
    await Promise.all(ended);

    const drained = await ask(10);
    const stopped = first.kill('SIGTERM');
    expect(await drained.text()).toMatch(/on (x ){10}end \n$/);
    await stopped;

    const second = start('agent.mjs', 'worker');
    const cut = await ask(200);
    await second.kill();
    await expect(cut.text()).rejects.toThrow('terminated');
    await gateway.kill('SIGTERM');
    expect([await first.ended(), await gateway.ended()]).toEqual([0, 0]);
  },

  '// deploy.test.mjs': async (sample) => {
    const app = starter(sample)('deploy.test.mjs');
    expect([await app.ended(), app.lines]).toEqual([0, []]);
  },
});
