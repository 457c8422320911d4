// `npm run docs:words`: prints how much text the pages of the guide have between their code blocks
// and pictures. Headings and tables count as text.
import { markdownFiles, read } from './docs/files.mjs';

const BLOCK_OR_PICTURE = /^ *```.*?^ *```|!\[.*?\]\(.*?\)/gms;

const pages = markdownFiles('docs/guide').map((path) => {
  const parts = read(path).split(BLOCK_OR_PICTURE);
  const text = parts.join(' ').replaceAll(/<!--.*?-->/gs, '');
  return { path, words: text.match(/\S*\w\S*/g).length, blocks: parts.length - 1 };
});
const sorted = pages.map(({ words }) => words).toSorted((a, b) => a - b);
const middle = (sorted.length - 1) / 2;
const median = (sorted[Math.floor(middle)] + sorted[Math.ceil(middle)]) / 2;
const sum = (key) => pages.reduce((total, page) => total + page[key], 0);

const row = ({ words, blocks, path }) =>
  `${`${words}`.padStart(5)} ${`${blocks}`.padStart(7)}  ${path}`;
process.stdout.write(`words  blocks  page
${pages.map(row).join('\n')}

${Math.round(median)} words a page (median of ${pages.length} pages)
${Math.round(sum('words') / sum('blocks'))} words for each block or picture
`);
