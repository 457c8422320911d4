import { expect } from 'vitest';
import { becomes, evaluate, EVALUATOR, nameOf } from './evaluate.ts';
import { describePage } from './samples.ts';

describePage('docs/guide/leader-election.md', {
  "'poller'": async (sample) => {
    const first = sample.start();
    await first.line(/^polling$/);
    const second = sample.start({ after: EVALUATOR });
    await becomes(second, 'cluster.locks().then(([lock]) => lock.waiters.length)', 1);
    expect(second.lines).not.toContain('polling');
    await first.kill();
    await second.line(/^polling$/);
  },

  "'counter'": async (sample) => {
    const first = sample.start({ after: EVALUATOR });
    await becomes(first, "cluster.map.get('position') >= 1", true);
    const second = sample.start({ after: EVALUATOR });
    await becomes(second, "cluster.map.has('position')", true);
    await first.kill();
    const last = await evaluate(second, "cluster.map.get('position')");
    await becomes(second, `cluster.map.get('position') > ${String(last)}`, true);
  },

  "'feed'": async (sample) => {
    const before = `let calls = 0;
      function importNewItems() {
        if (++calls === 1) throw new Error('the feed is down');
        console.log('imported');
      }`;
    const app = sample.start({ before });
    await app.line(/^imported$/);
    await app.kill('SIGTERM');
    expect(await app.ended()).toBe(0);
    expect(app.lines.join('\n')).not.toContain('still running');
  },

  stepDown: async (sample) => {
    const options = { before: 'const start = () => {}, stop = () => {};', after: EVALUATOR };
    const first = sample.start(options);
    await becomes(first, 'isLeader()', true);
    const second = sample.start(options);
    expect(await evaluate(second, 'leaderName()')).toBe(await nameOf(first));
    expect(await evaluate(second, 'isLeader()')).toBe(false);
    await evaluate(first, 'stepDown()');
    await becomes(second, 'isLeader()', true);
    expect(await evaluate(first, 'isLeader()')).toBe(false);
  },
});
