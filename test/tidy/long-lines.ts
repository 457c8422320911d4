import { isCode, type Problem, type Source } from './source.ts';

const columnsMax = 100;

/** The formatter does not wrap comments and texts. Lines with a URL may be longer. */
export function longLines(sources: readonly Source[]): Problem[] {
  return sources.flatMap(({ path, text }) => {
    if (!isCode(path)) return [];
    return text.split('\n').flatMap((content, index) => {
      const columns = [...content].length;
      if (columns <= columnsMax || /https?:\/\//.test(content)) return [];
      return [{ path, line: index + 1, what: `${columns} columns, over ${columnsMax}` }];
    });
  });
}
