/** The playground's page on this machine, or as a folder. */
import { spawn } from 'node:child_process';
import { createHmac, hash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { HttpServer } from '../../../agent/http/http-server.ts';
import { Tokens } from '../../../agent/http/tokens.ts';
import { PAGES_FOLDER, WebPages } from '../../../agent/http/web-pages.ts';
import { HearsayError, UsageError } from '../../../core/index.ts';
import { drawToken, userToken } from '../../../live/user-credentials.ts';
import type { OwnRoutes } from '../own/playground-routes.ts';

/** Links that people keep need the same port again. */
export const PLAYGROUND_PORT = 7980;
/** The ports for users' files: above those of common servers, and below the ephemeral range. */
const FILE_PORTS = { first: 20_000, count: 5000 };

/**
 * Serves the page until the process is stopped, and prints its address.
 *
 * @param own runs a user's file, so it needs the token in that address
 */
export async function servePlayground(
  port: number | undefined,
  isOpened: boolean,
  own?: OwnRoutes,
): Promise<void> {
  const pages = new WebPages('playground');
  const token = own ? tokenFor(own.file) : drawToken();
  const tokens = new Tokens([`admin:${token}`]);
  const respond = async (request: Request): Promise<Response> => {
    const path = new URL(request.url).pathname.slice(1);
    if (!own || !path.startsWith('own/'))
      return pages.respond(request, own && path === '' ? 'own.html' : path);
    if (tokens.roleOf(request.headers.get('authorization')) === 'admin')
      return own.respond(request);
    return Response.json({ error: 'open the link that the playground printed' }, { status: 401 });
  };
  const listen = async (at: number): Promise<HttpServer> =>
    HttpServer.open({ host: '127.0.0.1', port: at, hosts: [] }, respond);
  const server = await (own && port === undefined
    ? listen(portFor(own.file)).catch(async () => listen(0))
    : listen(port ?? PLAYGROUND_PORT));
  const url = `${server.url}/${own ? `#token=${token}` : ''}`;
  process.stdout.write(`The playground is at ${url} (press Ctrl-C to stop).\n`);
  if (isOpened) openBrowser(url);
}

/** Each file has its own port, so that a restarted server is where its open tab expects it. */
function portFor(file: string): number {
  return FILE_PORTS.first + (hash('sha256', file, 'buffer').readUInt32BE() % FILE_PORTS.count);
}

/** Survives a restart too. It is derived, so the link gives no access to daemons or other files. */
function tokenFor(file: string): string {
  try {
    const digest = createHmac('sha256', userToken().text).update(`playground ${file}`).digest();
    return digest.toString('base64url', 0, 16);
  } catch {
    return drawToken(); // Without a usable home folder, a restart needs the new link.
  }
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
