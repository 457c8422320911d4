import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitepress';
import { markdown } from './markdown.mjs';
import { search, searchRoles } from './search.mjs';
import { languageOf } from './theme/language.mjs';

const at = (path) => fileURLToPath(new URL(path, import.meta.url));
const json = (path) => JSON.parse(readFileSync(at(path), 'utf8'));
const { base, groups } = json('../.cache/site.json');
const { description, version } = json('../../package.json');

const sidebar = groups.map(({ title, pages }, i) => ({
  text: title,
  collapsed: i > 1,
  items: pages.map((page) => ({ text: page.title, link: `/${page.path.replace(/md$/, 'html')}` })),
}));

export default defineConfig({
  title: 'hearsay',
  description,
  lang: 'en',
  base,
  srcDir: '.cache/pages',
  cacheDir: '.cache/vite',
  outDir: 'dist',
  metaChunk: true,
  ignoreDeadLinks: 'localhostLinks',
  head: [['link', { rel: 'icon', href: `${base}logo.svg` }]],
  markdown,
  transformPageData({ relativePath, frontmatter }) {
    if (relativePath.startsWith('index.')) frontmatter.pageClass = 'home';
    if (relativePath.startsWith('api/')) frontmatter.pageClass = 'api';
  },
  transformHtml: (html, _file, { page }) => html.replace('lang="en"', `lang="${languageOf(page)}"`),
  themeConfig: {
    logo: { src: '/logo.svg', alt: '' },
    nav: [
      { text: 'Manual', link: '/manual' },
      { text: 'API', link: '/reference/api', activeMatch: '/api' },
      { text: 'Playground', link: '/playground/', target: '_self' },
      { text: version, link: '/files/CHANGELOG' },
      { text: '中文', link: '/index.zh-CN.html' },
    ],
    sidebar,
    outline: [2, 3],
    search,
    notFound: { quote: 'Try the search, or start again from the first page.' },
  },
  vite: {
    publicDir: at('../public'),
    plugins: [searchRoles],
    // The search index is one large file, which loads only when the search opens.
    build: { chunkSizeWarningLimit: 3000 },
    resolve: {
      alias: [{ find: /^.*\/VPSidebarItem\.vue$/, replacement: at('theme/sidebar-group.vue') }],
    },
  },
});
