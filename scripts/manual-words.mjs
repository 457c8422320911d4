// `npm run docs:words`: counts the hand-written prose in the user's manual. Headings, tables and
// inline code count. Code blocks, generated sections, pictures and link targets don't.
import { markdownFiles, read } from './docs/files.mjs';

/** The API pages, the lab, the internals and translations. */
const OTHER_PAGES = /^docs\/(api|lab|contributing)\/|\.zh-CN\.md$/;
const GUIDE_OR_REFERENCE = /^docs\/(guide|reference)\//;
const NO_PROSE = [
  /<!-- made by: ([\w-]+) -->.*?<!-- end: \1 -->/gs,
  /^ *```.*?^ *```/gms,
  /<!--.*?-->/gs,
  /!\[[^\]]*\]\([^)]*\)/g,
  /(?<=\])\([^)]*\)/g,
];

const pages = markdownFiles('docs')
  .filter((path) => !OTHER_PAGES.test(path))
  .map((path) => {
    const prose = NO_PROSE.reduce((text, pattern) => text.replaceAll(pattern, ''), read(path));
    return { path, words: prose.match(/\S*\w\S*/g).length };
  });
const total = pages.reduce((sum, { words }) => sum + words, 0);
const inGuideOrReference = pages.filter(({ path }) => GUIDE_OR_REFERENCE.test(path));

process.stdout.write(`words  page
${pages.map(({ words, path }) => `${`${words}`.padStart(5)}  ${path}`).join('\n')}

${inGuideOrReference.length} pages in the guide and reference
${total} words of hand-written prose in the user's manual
`);
