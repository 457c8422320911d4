// Builds the site: the pages, their Markdown for language models, and the playground.
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { build } from 'vitepress';
import { root } from '../scripts/checkout.mjs';
import { API } from './api/pages.mjs';
import { importPath } from './api/theme.mjs';
import { llmsText, manualGroups } from './contents.mjs';
import { siteFiles } from './files.mjs';

const site = import.meta.dirname;
/** Runs after the script of the playground, which replaces all that the body contains. */
const LINK_BACK = `<script type="module">
document.querySelector('.page-header nav')
  .insertAdjacentHTML('beforeend', '<a href="../" lang="en">Manual</a>');
</script>`;

/** Returns the folder of the site. */
export async function buildSite(base) {
  const [pages, out] = [join(site, '.cache', 'pages'), join(site, 'dist')];
  const groups = [...manualGroups(), apiGroup('API', API)];
  const files = siteFiles();
  files.set('llms.txt', llmsText(groups, base));
  rmSync(pages, { recursive: true, force: true });
  for (const [path, content] of files) {
    mkdirSync(dirname(join(pages, path)), { recursive: true });
    writeFileSync(join(pages, path), content);
  }
  // VitePress loads its configuration by itself, so it gets these in a file.
  writeFileSync(join(site, '.cache', 'site.json'), JSON.stringify({ base, groups }));
  await build(site);
  cpSync(pages, out, { recursive: true });
  addPlayground(join(out, 'playground'));
  return out;
}

function apiGroup(title, names) {
  const pages = names.map((name) => ({ title: importPath(name), path: `api/${name}.md` }));
  return { title, pages };
}

function addPlayground(folder) {
  cpSync(join(root, 'dist', 'web', 'playground'), folder, { recursive: true });
  const page = join(folder, 'index.html');
  writeFileSync(
    page,
    readFileSync(page, 'utf8').replace('<body>', `<body data-manual="../">${LINK_BACK}`),
  );
}
