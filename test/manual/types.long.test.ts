import { expect } from 'vitest';
import { evaluate, EVALUATOR } from './evaluate.ts';
import { describePage } from './samples.ts';

// test/samples.long.test.ts checks what the compiler accepts and refuses.
describePage('docs/guide/types.md', {
  "receive('length'": async (sample) => {
    expect(await evaluate(sample.start({ after: EVALUATOR }), 'length')).toBe(4);
  },

  isEnabled: async (sample) => {
    const app = sample.start({ before: `cluster.map.set('flags/a', true);`, after: EVALUATOR });
    expect(await evaluate(app, `['a', 'b'].filter((id) => isEnabled(cluster, id))`)).toEqual(['a']);
  },

  'at: Date': async (sample) => {
    const after = `const logins = cluster.topic('logins');
      logins.on(({ value }) => console.log('arrives as', typeof value?.at));
      await logins.publish({ at: new Date() });`;
    expect((await sample.start({ after }).line(/^arrives as (.*)/))[1]).toBe('string');
  },
});
