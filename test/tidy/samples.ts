import type { Problem, Source } from './source.ts';

/** A translation has the code of its original, so it needs no test. */
const GUIDE = /^(README|docs\/(getting-started|concepts|(guide|recipes)\/[^.]+))\.md$/;

/** Finds pages with samples that no test gives to `describePage` or `writeSamples`. */
export function untestedPages(sources: readonly Source[]): Problem[] {
  const tested = sources
    .filter(({ path }) => /^test\/.*\.test\.ts$/.test(path))
    .flatMap(({ text }) => describedPages(text));
  return sources
    .filter(({ path }) => GUIDE.test(path) && !tested.includes(path))
    .flatMap(({ path, text }) => {
      const line = text.split('\n').findIndex((content) => /```[jt]s$/.test(content)) + 1;
      return line === 0 ? [] : [{ path, line, what: `test/manual/ lacks describePage('${path}')` }];
    });
}

/** The first argument is a path, or a constant of the same file. */
function describedPages(text: string): (string | undefined)[] {
  return [...text.matchAll(/^ *(?:describePage|writeSamples)\(\s*(?:'([^']+)'|(\w+))/gm)].map(
    ([, path, name]) => path ?? new RegExp(`const ${name} = '([^']+)'`).exec(text)?.[1],
  );
}
