/** Serves the files that `vite build` writes to `dist/web`. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { extname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

/** Folder of all pages. The path is the same from `src` and from `dist`. */
export const PAGES_FOLDER = fileURLToPath(new URL('../../../dist/web', import.meta.url));

export type WebPage = 'dashboard' | 'playground';

interface PageFile {
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Hash of the bytes, in quotes. */
  readonly tag: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Compressed when first requested. */
  gzipped?: Promise<Uint8Array<ArrayBuffer>>;
}

/** Files of one page. It reads them once, and only serves those that it has found. */
export class WebPages {
  readonly #page: WebPage;
  readonly #folder: string;
  #files: ReadonlyMap<string, PageFile> | undefined;

  constructor(page: WebPage, folder = PAGES_FOLDER) {
    this.#page = page;
    this.#folder = join(folder, page);
  }

  /** @param path path below the address of the page, such as `assets/main-1a2b.js` */
  async respond(request: Request, path: string): Promise<Response> {
    // The folder is missing for a moment while the package is being replaced.
    if (!this.#files?.size) this.#files = readFiles(this.#folder);
    const file = this.#files.get(path === '' ? 'index.html' : path);
    if (file === undefined) return this.#missing(path);
    const { bytes, headers } = file;
    // The header is a list, and a proxy that compresses puts `W/` before a tag.
    if (request.headers.get('if-none-match')?.includes(file.tag) === true) {
      return new Response(null, { status: 304, headers });
    }
    const isGzip = ACCEPTS_GZIP.test(request.headers.get('accept-encoding') ?? '');
    if (!isGzip || !COMPRESSED.has(extname(path))) return new Response(bytes, { headers });
    file.gzipped ??= promisify(gzip)(bytes).then((zipped) => new Uint8Array(zipped));
    const encoded = { ...headers, 'content-encoding': 'gzip' };
    return new Response(await file.gzipped, { headers: encoded });
  }

  #missing(path: string): Response {
    const text =
      this.#files?.size === 0
        ? `the ${this.#page} is not built: run \`npm run build\`, or if the package is being ` +
          'reinstalled, reload this page afterwards\n'
        : `the ${this.#page} has no file ${path}\n`;
    return new Response(text, { status: 404, headers: { ...SECURITY, 'content-type': TEXT } });
  }
}

/** Returns the files by their path, with slashes. Without the folder, there are none. */
function readFiles(folder: string): ReadonlyMap<string, PageFile> {
  const files = new Map<string, PageFile>();
  for (const path of pathsIn(folder)) {
    const type = CONTENT_TYPES[extname(path)];
    if (type === undefined) continue; // A folder, or a source map.
    const bytes = new Uint8Array(readFileSync(join(folder, path)));
    const name = path.replaceAll(sep, '/');
    const tag = `"${createHash('sha256').update(bytes).digest('base64url').slice(0, 16)}"`;
    const headers = {
      ...SECURITY,
      'content-type': type,
      'cache-control': name.startsWith('assets/') ? IMMUTABLE : 'no-cache',
      etag: `W/${tag}`, // Weak, because the compressed bytes have it too.
      vary: 'accept-encoding',
    };
    files.set(name, { bytes, tag, headers });
  }
  return files;
}

function pathsIn(folder: string): string[] {
  try {
    return readdirSync(folder, { recursive: true, encoding: 'utf8' });
  } catch {
    return [];
  }
}

const TEXT = 'text/plain; charset=utf-8';
const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.ico': 'image/x-icon',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
  '.txt': TEXT,
  '.webmanifest': 'application/manifest+json',
  '.woff2': 'font/woff2',
};
/** The weight 0 refuses an encoding. */
const ACCEPTS_GZIP = /\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/i;
/** The others are compressed already. */
const COMPRESSED: ReadonlySet<string> = new Set(['', '.css', '.html', '.js', '.json', '.svg']);

/** The names of these files contain a hash of their content. */
const IMMUTABLE = 'public, max-age=31536000, immutable';

/** Allows only files of this address, and no inline script. */
const SECURITY = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; " +
    "font-src 'self'; connect-src 'self'; worker-src 'self'; manifest-src 'self'; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'cross-origin-opener-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};
