import type { Problem, Source } from './source.ts';

/** A translation has the code of its original, so it needs no test. */
const GUIDE = /^(README|docs\/(getting-started|concepts|(guide|recipes)\/[^.]+))\.md$/;

/** Finds pages with samples for which no test in test/manual/ calls `describePage`. */
export function untestedPages(sources: readonly Source[]): Problem[] {
  const tested = sources
    .filter(({ path }) => /^test\/manual\/.*\.test\.ts$/.test(path))
    .flatMap(({ text }) => describedPages(text));
  return sources
    .filter(({ path }) => GUIDE.test(path) && !tested.includes(path))
    .flatMap(({ path, text }) => {
      const line = text.split('\n').findIndex((content) => /```[jt]s$/.test(content)) + 1;
      return line === 0 ? [] : [{ path, line, what: `test/manual/ lacks describePage('${path}')` }];
    });
}

/** The first argument of `describePage` is a path, or a constant of the same file. */
function describedPages(text: string): (string | undefined)[] {
  return [...text.matchAll(/^ *describePage\(\s*(?:'([^']+)'|(\w+))/gm)].map(
    ([, path, name]) => path ?? new RegExp(`const ${name} = '([^']+)'`).exec(text)?.[1],
  );
}
