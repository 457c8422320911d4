// Collects all that the README links to, directly or not. A source file or folder becomes a page.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { root } from '../scripts/checkout.mjs';
import { read } from '../scripts/docs/files.mjs';

const RENAMED = {
  'README.md': 'index.md',
  'README.zh-CN.md': 'index.zh-CN.md',
  'docs/README.md': 'manual.md',
};
const PICTURE = /\.(png|svg)$/;
const HIGHLIGHTED = /(?<=\.[cm]?)(js|ts|json|ya?ml|sh|py)$|Dockerfile$/;
/** Matches code too, because what looks like a link in it must stay. */
const CODE_OR_LINK = /^ *(`{3,})[^]*?^ *\1|(`+)[^]*?\2|(?<=\]\(|^\[[^\]]+\]: )([^)\s#]+)/gm;

/** The path in the site for a path in the repository. */
export function sitePath(path) {
  const moved = RENAMED[path] ?? (path.startsWith('docs/') ? path.slice(5) : `files/${path}`);
  // Without its dots, a browser or server does not take the page for the file itself.
  return PICTURE.test(path) || path.endsWith('.md') ? moved : `${moved.replaceAll('.', '-')}.md`;
}

/** Returns the content of each path in the site. */
export function siteFiles() {
  const files = new Map();
  const paths = new Set(['README.md']);
  for (const path of paths) {
    const relink = (all, _fence, _ticks, target) => {
      if (target === undefined || /^[a-z]+:/.test(target)) return all;
      const file = posix.join(path, '..', target).replace(/\/$/, '');
      // VitePress reports the links to missing pages.
      if (existsSync(join(root, file))) paths.add(file);
      return `./${posix.relative(posix.dirname(sitePath(path)), sitePath(file))}`;
    };
    const content = PICTURE.test(path)
      ? readFileSync(join(root, path))
      : pageOf(path).replaceAll(CODE_OR_LINK, relink);
    files.set(sitePath(path), content);
  }
  return files;
}

function pageOf(path) {
  if (path.endsWith('.md')) return read(path);
  if (statSync(join(root, path)).isDirectory()) {
    const rows = readdirSync(join(root, path))
      .filter((name) => !/^(\.|node_modules$|dist$)/.test(name))
      .map((name) => `- [${name}](${posix.basename(path)}/${name})`);
    return `# ${path}/\n\n${rows.join('\n')}\n`;
  }
  const language = HIGHLIGHTED.exec(path)?.[0].toLowerCase() ?? 'text';
  const fence = '`'.repeat(5);
  return `# ${path}\n\n${fence}${language}\n${read(path).trimEnd()}\n${fence}\n`;
}
