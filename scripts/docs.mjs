// `npm run docs [-- NAME …]`: updates the generated sections and charts of the documentation, or
// only those named. `-- --all` includes the slow ones; `-- --check` lists what is out of date
// instead, and its exit code is their number.
//
// A section stands between `<!-- made by: NAME -->` and `<!-- end: NAME -->`; a chart is a file.
// The name `api` stands for the pages of docs/api/.
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ensureBuilt, ensureInstalled, requireNode, root } from './checkout.mjs';

requireNode();
ensureInstalled();
ensureBuilt();
const { charts, sections } = await import('./docs/generated-sections.mjs');
const { sectionNames, replaceSections } = await import('./docs/markers.mjs');
const { markdownFiles, read } = await import('./docs/files.mjs');

const args = process.argv.slice(2);
const check = args.includes('--check');
const wanted = args.filter((arg) => !arg.startsWith('-'));
const isWanted = (name) => {
  const { group, slow } = sections[name] ?? charts[name] ?? {};
  if (wanted.length > 0) return wanted.includes(name) || wanted.includes(group);
  return !slow || (args.includes('--all') && !check);
};
const problems = [];

const texts = new Map(); // Several pages can contain the same section.
async function textOf(name) {
  if (!texts.has(name)) texts.set(name, await sections[name].make());
  return texts.get(name);
}

for (const path of markdownFiles()) {
  const made = new Map();
  for (const name of sectionNames(read(path))) {
    if (sections[name] === undefined) problems.push(`${path}: nothing makes ${name}`);
    else if (isWanted(name)) made.set(name, await textOf(name));
  }
  const text = read(path); // Again, because making can take minutes.
  update(path, replaceSections(text, made));
}
for (const [path, { make }] of Object.entries(charts)) {
  if (isWanted(path)) update(path, await make());
}
if (isWanted('api')) {
  ensureInstalled('site');
  const pages = await (await import('../site/api/pages.mjs')).apiPages();
  for (const [path, text] of pages) update(path, text);
  for (const path of markdownFiles('docs/api'))
    if (!pages.has(path)) problems.push(`${path} belongs to no import path: delete it`);
}
for (const problem of problems) process.stderr.write(`docs: ${problem}\n`);
process.exitCode = problems.length;

function update(path, text) {
  const file = join(root, path);
  if (existsSync(file) && read(path) === text) return;
  if (check) {
    problems.push(`${path} is out of date: npm run docs`);
    return;
  }
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  process.stderr.write(`docs: ${path} written\n`);
}
