// The table of contents, which docs/README.md defines.
import { posix } from 'node:path';
import { read } from '../scripts/docs/files.mjs';
import { sitePath } from './files.mjs';

/** A row of a table or list that starts with a link to a page. */
const ROW = /^[|-] +\[(.+?)\]\(([^)#]+\.md)\)[ |:]*([^|\n]*)/gm;

/** Each section of the index that has such rows is a group. */
export function manualGroups() {
  const [, ...sections] = read('docs/README.md').split(/^## /m);
  return sections
    .map((section) => ({
      title: section.split('\n')[0].trim(),
      pages: [...section.matchAll(ROW)].map(([, title, target, about]) => ({
        title,
        path: sitePath(posix.join('docs', target)),
        about: about.trim(),
      })),
    }))
    .filter(({ pages }) => pages.length > 0);
}

/** The file llms.txt: a summary, and a link to the Markdown of each page. */
export function llmsText(groups, base) {
  const { description } = JSON.parse(read('package.json'));
  const row = ({ title, path, about }) =>
    `- [${title}](${base}${path})${about ? `: ${about}` : ''}`;
  const lists = groups.map(({ title, pages }) => `## ${title}\n\n${pages.map(row).join('\n')}`);
  const start = `Start with the [overview](${base}index.md).`;
  return `${['# hearsay', `> ${description}`, start, ...lists].join('\n\n')}\n`;
}
