/** The playground's page on this machine, or as a folder. */
import { spawn } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { HttpServer } from '../../../agent/http/http-server.ts';
import { Tokens } from '../../../agent/http/tokens.ts';
import { PAGES_FOLDER, WebPages } from '../../../agent/http/web-pages.ts';
import { HearsayError, UsageError } from '../../../core/index.ts';
import { drawToken } from '../../../live/user-credentials.ts';

/**
 * Serves the page until the process is stopped, and prints its address.
 *
 * @param own runs a user's file, so it needs the token in that address
 */
export async function servePlayground(
  port: number,
  isOpened: boolean,
  own?: (request: Request) => Promise<Response>,
): Promise<void> {
  const pages = new WebPages('playground');
  const token = drawToken();
  const tokens = new Tokens([`admin:${token}`]);
  const server = await HttpServer.open({ host: '127.0.0.1', port, hosts: [] }, async (request) => {
    const path = new URL(request.url).pathname.slice(1);
    if (!own || !path.startsWith('own/'))
      return pages.respond(request, own && path === '' ? 'own.html' : path);
    if (tokens.roleOf(request.headers.get('authorization')) === 'admin') return own(request);
    return Response.json({ error: 'open the link that the playground printed' }, { status: 401 });
  });
  const url = `${server.url}/${own ? `#token=${token}` : ''}`;
  process.stdout.write(`The playground is at ${url} (press Ctrl-C to stop).\n`);
  if (isOpened) openBrowser(url);
}

/**
 * Writes the page to a new folder, or over an earlier version.
 *
 * @throws UsageError BAD_OPTION if the folder contains something else
 */
export function writePlayground(folder: string): void {
  const source = join(PAGES_FOLDER, 'playground');
  if (!existsSync(source)) {
    throw new HearsayError('FAILED', 'the playground is not built: run `npm run build`');
  }
  if (existsSync(folder) && readdirSync(folder).length > 0 && !hasPlayground(folder)) {
    throw new UsageError(
      'BAD_OPTION',
      `--out: ${folder} contains other files: choose an empty folder`,
    );
  }
  cpSync(source, folder, { recursive: true });
  process.stdout.write(`The playground is in ${folder}. Any web server can serve it.\n`);
}

function hasPlayground(folder: string): boolean {
  const index = join(folder, 'index.html');
  return existsSync(index) && readFileSync(index, 'utf8').includes('<title>hearsay playground');
}

function openBrowser(url: string): void {
  const [command, ...args] = {
    darwin: ['open', url],
    win32: ['cmd', '/c', 'start', url],
  }[process.platform as string] ?? ['xdg-open', url];
  const browser = spawn(command!, args, { stdio: 'ignore', detached: true });
  browser.on('error', () => process.stderr.write(`Could not open a browser. Go to ${url}\n`));
  browser.unref();
}
