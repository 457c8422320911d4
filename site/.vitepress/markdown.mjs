// Reads Markdown as GitHub does, and adds the buttons of the first page.
import { posix } from 'node:path';
import { slug } from 'github-slugger';

/** Links that follow the first paragraph of a page. */
const BUTTONS = {
  'index.md': { 'Get started': 'getting-started.html', 'Open the playground': 'playground/' },
  'index.zh-CN.md': { 快速上手: 'getting-started.zh-CN.html', 打开演练场: 'playground/' },
  'lab/playground.md': { 'Open the playground': 'playground/' },
};
/** A browser would show a space for a line break between these characters. */
const CHINESE_BREAK = /(?<=[\p{sc=Han}，。；：、）])\n(?=\p{sc=Han})/gu;

export const markdown = {
  anchor: { slugify: slug },
  attrs: { disable: true },
  theme: { light: 'github-light-high-contrast', dark: 'github-dark-default' },
  config(md) {
    md.core.ruler.push('buttons', addButtons);
    md.core.ruler.push('playground', linkPlayground);
    // An indented block gets the frame and the scroll bar of a fenced one.
    md.renderer.rules.code_block = md.renderer.rules.fence;
    const render = md.renderer.render.bind(md.renderer);
    // Vue would evaluate what stands in double braces.
    md.renderer.render = (...args) =>
      render(...args)
        .replaceAll('{{', '&#123;&#123;')
        .replaceAll(CHINESE_BREAK, '')
        .replaceAll(/<th( [^>]*)?><\/th>/g, '<td></td>');
  },
};

/** The pages link to the address of `hearsay playground`. The site has a playground of its own. */
function linkPlayground({ env, tokens }) {
  for (const token of tokens.flatMap(({ children }) => children ?? [])) {
    const run = /^http:\/\/127\.0\.0\.1:7980\/(#v1.*)/.exec(token.attrGet('href'))?.[1];
    if (run === undefined) continue;
    token.attrSet('href', `${topOf(env)}/playground/${run}`);
    token.attrSet('target', '_self');
  }
}

const topOf = ({ relativePath }) => posix.relative(posix.dirname(relativePath), '.') || '.';

function addButtons({ env, tokens, Token, inlineMode }) {
  const buttons = BUTTONS[env.relativePath];
  if (buttons === undefined || inlineMode) return;
  // `target` keeps the router of VitePress from looking for the playground among its pages.
  const links = Object.entries(buttons).map(
    ([text, path]) => `<a href="${topOf(env)}/${path}" target="_self">${text}</a>`,
  );
  const block = new Token('html_block', '', 0);
  block.content = `<p class="buttons">${links.join(' ')}</p>`;
  tokens.splice(tokens.findIndex(({ type }) => type === 'paragraph_close') + 1, 0, block);
}
