/** Broken relative links in Markdown, also in the npm package, and pages without a link. */
import { posix } from 'node:path';
import type { Problem, Source } from './source.ts';

export function deadLinks(
  sources: readonly Source[],
  exists: (path: string) => boolean,
): Problem[] {
  return sources
    .flatMap(linksOf)
    .filter(({ path, file }) => file !== path && !exists(file))
    .map(({ path, line, target }) => ({ path, line, what: `dead link ${target}` }));
}

/** Finds links to a heading that the page does not have. */
export function deadAnchors(sources: readonly Source[]): Problem[] {
  const pages = new Map(sources.filter(isPage).map(({ path, text }) => [path, anchorsOf(text)]));
  return sources
    .flatMap(linksOf)
    .filter(({ file, anchor }) => anchor !== '' && pages.get(file)?.includes(anchor) === false)
    .map(({ path, line, target }) => ({ path, line, what: `no heading for ${target}` }));
}

/** Finds pages of the manual that its index does not link to. docs/api/ has its own index. */
export function unlistedPages(sources: readonly Source[]): Problem[] {
  const indexOf = (page: string): string =>
    page.startsWith('docs/api/') ? 'docs/reference/api.md' : 'docs/README.md';
  const links = sources.flatMap(linksOf).filter(({ path, file }) => path === indexOf(file));
  const listed = new Set(['docs/README.md', ...links.map(({ file }) => file)]);
  return sources
    .filter((source) => isPage(source) && source.path.startsWith('docs/'))
    .filter(({ path }) => !listed.has(path))
    .map(({ path }) => ({ path, line: 1, what: `${indexOf(path)} has no link to this page` }));
}

/**
 * Finds links of packed pages to files that are not packed.
 *
 * @param files field `files` of package.json
 */
export function unpackedLinks(sources: readonly Source[], files: readonly string[]): Problem[] {
  const matches = (path: string, patterns: readonly string[]): boolean =>
    patterns.some((pattern) => expressionFor(pattern).test(path));
  const excluded = files.filter((file) => file.startsWith('!')).map((file) => file.slice(1));
  const isPacked = (path: string): boolean =>
    /^(README|LICENSE)[^/]*$/.test(path) || (matches(path, files) && !matches(path, excluded));
  return deadLinks(
    sources.filter(({ path }) => isPacked(path)),
    (path) => isPacked(path.replace(/\/$/, '')),
  );
}

/** Also matches the files of a folder. */
function expressionFor(pattern: string): RegExp {
  const text = pattern
    .replaceAll('.', '\\.')
    .replaceAll(/\*\*\/|\*/g, (stars) => (stars === '*' ? '[^/]*' : '(.*/)?'));
  return new RegExp(`^${text}(/|$)`);
}

interface Link {
  readonly path: string;
  readonly line: number;
  /** As written. */
  readonly target: string;
  /** Path of the target from the root. */
  readonly file: string;
  readonly anchor: string;
}

function isPage({ path }: Source): boolean {
  return path.endsWith('.md');
}

/** Returns the links of a page, without those to other sites. */
function linksOf(source: Source): Link[] {
  if (!isPage(source)) return [];
  const { path, text } = source;
  return withoutCode(text)
    .split('\n')
    .flatMap((content, index) =>
      [...content.matchAll(/\]\(<?([^)\s>]+)>?[^)]*\)|^\[[^\]]+\]:\s*(\S+)/g)]
        .map((link) => link[1] ?? link[2] ?? '')
        .filter((target) => !/^[a-z]+:/.test(target))
        .map((target) => {
          const [name = '', anchor = ''] = decodeURIComponent(target).split('#');
          const file = name === '' ? path : posix.join(posix.dirname(path), name);
          return { path, line: index + 1, target, file, anchor };
        }),
    );
}

/** Returns the anchors that GitHub gives to the headings. */
function anchorsOf(text: string): string[] {
  return [...text.replaceAll(/^```.*?^```/gms, '').matchAll(/^#+ (.*)$/gm)].map(
    ([, heading = '']) =>
      heading
        .toLowerCase()
        .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
        .replaceAll(' ', '-'),
  );
}

/** Replaces code by spaces, so line numbers stay. */
function withoutCode(text: string): string {
  const blank = (code: string): string => code.replaceAll(/[^\n]/g, ' ');
  return text.replaceAll(/^( *)(```+|~~~+).*?^ *\2/gms, blank).replaceAll(/`[^`\n]*`/g, blank);
}
