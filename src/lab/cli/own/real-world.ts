/** Notices the real clock, chance and promises, which would falsify a run. It is no sandbox. */
import v8 from 'node:v8';

const [CLOCK, CHANCE, LATER] = ['node.now', 'node.random()', 'node.after(ms, run)'];

/** What to use instead of each function. */
const REPLACEMENTS = {
  'Date.now': CLOCK,
  Date: CLOCK,
  'performance.now': CLOCK,
  'process.hrtime.bigint': CLOCK,
  'process.hrtime': CLOCK,
  'Math.random': CHANCE,
  'crypto.randomUUID': CHANCE,
  'crypto.getRandomValues': CHANCE,
  setTimeout: LATER,
  setImmediate: LATER,
  queueMicrotask: LATER,
  'process.nextTick': LATER,
  setInterval: 'node.every(ms, run)',
  fetch: 'node.send(name, message)',
  'process.exit': 'a crash in a scenario',
};

type Holder = Record<string, () => unknown>;

/** Calls `onUse` before each use in this thread, with a sentence for the author of the file. */
export function watchRealWorld(onUse: (advice: string) => void): void {
  for (const [path, instead] of Object.entries(REPLACEMENTS)) {
    const names = path.split('.');
    const name = names.pop()!;
    const holder = names.reduce<object>(
      (outer, key) => (outer as Holder)[key]!,
      globalThis,
    ) as Holder;
    const advice = `${path} would invalidate the run: use ${instead}`;
    holder[name] = new Proxy(holder[name]!, {
      apply(real, self, args): unknown {
        onUse(advice);
        return Reflect.apply(real, self, args);
      },
      construct(real, args, target): object {
        if (args.length === 0) onUse(advice); // A date with arguments reads no clock.
        return Reflect.construct(real, args, target) as object;
      },
    });
  }
}

/** Calls `onUse` for each new promise. It must not throw. */
export function watchPromises(onUse: (advice: string) => void): void {
  const advice = `async and promises would invalidate the run: use plain functions and ${LATER}`;
  v8.promiseHooks.onInit(() => onUse(advice));
}
