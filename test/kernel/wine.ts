/** Runs Node.js for Windows under Wine. `WINDOWS_NODE` is the folder with node.exe and npm.cmd. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'vitest';
import { ensureBuilt, root } from '../support/ensure-built.ts';
import { ownHomeEnv } from '../support/own-home.ts';
import { skipWithout } from '../support/required-tool.ts';
import { eventually } from './kernel-lab.ts';

const NODE = join(process.env['WINDOWS_NODE'] ?? '', 'node.exe');

export class Wine {
  /** Has the package. Its name has a space and a letter beyond ASCII, as names of users do. */
  readonly project: string;
  readonly #folder: string;
  readonly #env: NodeJS.ProcessEnv;
  #booted: Promise<void> | undefined;
  #count = 0;

  constructor(folder: string) {
    this.#folder = folder;
    this.project = join(folder, 'my café');
    this.#env = {
      ...process.env,
      ...ownHomeEnv(folder),
      DISPLAY: undefined,
      WINEPREFIX: join(folder, 'wine'),
      WINEPATH: `Z:${dirname(NODE).replaceAll('/', '\\')}`,
      WINEDEBUG: '-all',
      WINEDLLOVERRIDES: 'mscoree,mshtml=', // Wine would download these.
    };
    for (const name of Object.keys(this.#env)) if (/^npm_/i.test(name)) delete this.#env[name];
  }

  /** Skips the test without the tools. */
  async open(context: TestContext): Promise<void> {
    skipWithout(context, 'wine');
    skipWithout(context, 'node.exe in the folder WINDOWS_NODE', () => fs.existsSync(NODE));
    await (this.#booted ??= this.#boot());
  }

  /** Ends all processes of this Wine. */
  async close(): Promise<void> {
    if (this.#booted !== undefined) await this.#run('wineserver', '--kill');
  }

  write(file: string, text: string): void {
    fs.writeFileSync(join(this.project, file), text);
  }

  node(...args: string[]) {
    // Wine cannot give Node.js a Unix pipe.
    const file = join(this.#folder, `${++this.#count}.log`);
    const fd = fs.openSync(file, 'a');
    const options = { cwd: this.project, env: this.#env };
    const child = spawn('wine', [NODE, ...args], { ...options, stdio: ['ignore', fd, fd] });
    fs.closeSync(fd);
    const text = (): string => fs.readFileSync(file, 'utf8').replaceAll('\r', '');
    const ended = once(child, 'exit').then(() => ({ code: child.exitCode, text: text() }));
    const find = (pattern: RegExp): RegExpExecArray => {
      const match = pattern.exec(text());
      if (match === null) throw new Error(`no ${pattern} in:\n${text()}`);
      return match;
    };
    return {
      ended,
      line: async (pattern: RegExp) => eventually(() => find(pattern)),
      kill: async () => (child.kill('SIGKILL'), ended),
    };
  }

  hearsay(...args: string[]) {
    return this.node('node_modules/hearsay/dist/bundle/entries/program.js', ...args);
  }

  async #boot(): Promise<void> {
    ensureBuilt();
    fs.mkdirSync(join(this.project, 'node_modules'), { recursive: true });
    fs.symlinkSync(root, join(this.project, 'node_modules', 'hearsay'));
    this.write('package.json', '{ "name": "shop" }');
    this.write('.npmrc', 'update-notifier=false\n');
    fs.mkdirSync(this.#env['WINEPREFIX']!);
    await this.#run('wineserver', '--persistent=60');
    await this.#run('wine', 'winecfg', '-v', 'win10');
  }

  async #run(command: string, ...args: string[]): Promise<void> {
    const [code] = await once(spawn(command, args, { env: this.#env, stdio: 'ignore' }), 'exit');
    if (code !== 0) throw new Error(`${command} ${args.join(' ')}: exit code ${code}`);
  }
}
