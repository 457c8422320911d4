// Output of real commands and processes. Only the folder of the control sockets is replaced by the
// usual one.
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { transformSync } from 'rolldown/utils';
import { root } from '../checkout.mjs';
import { read } from './files.mjs';
import { terminal } from './table.mjs';

export const main = join(root, 'dist', 'cli', 'main.js');

/** A command with output that is the same on every machine. */
export function command(line, ...more) {
  const { stdout, stderr, status } = run([main, ...line.split(' '), ...more], process.env);
  if (status !== 0) throw new Error(`hearsay ${line}: ${stderr}`);
  return terminal(`$ hearsay ${line}\n${stdout}`);
}

/** The demo without the lines that each node repeats. */
export function demo() {
  const { stdout, stderr, status } = run([main, 'demo', '--once'], process.env);
  if (status !== 0) throw new Error(`hearsay demo --once: ${stderr}`);
  const story = stdout.slice(0, stdout.indexOf('\n\n')).split('\n');
  const shown = story.filter((line) => !/ (joined|suspects|declares|refutes) /.test(line));
  return terminal(`$ npm start -- --once\n${shown.join('\n')}\n`);
}

/**
 * Compiles a program of a page to a file and returns its path. Selects the code block that begins
 * with the file name, or else the first one.
 */
function programOf(page, name) {
  const programs = [...read(page).matchAll(/```[jt]s\n([\s\S]*?)```/g)].map(([, code]) => code);
  const program = programs.find((code) => code.startsWith(`// ${name}\n`)) ?? programs[0];
  return placeBeside(name.replace(/ts$/, 'js'), transformSync(name, program).code);
}

/** Writes a file inside the package, so it can import the package. Returns its path. */
function placeBeside(name, text) {
  const folder = join(root, '.cache', 'docs');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

export function run(args, env) {
  const english = { ...env, LC_ALL: 'C.UTF-8' };
  return spawnSync(process.execPath, args, { encoding: 'utf8', env: english, cwd: root });
}

/** Runs the first program of the guide twice, and ends the first process. */
export async function firstApp() {
  const home = mkdtempSync(join(tmpdir(), 'hearsay-docs-'));
  const env = { PATH: process.env.PATH, HOME: home, HEARSAY_ONE_MACHINE: '1' };
  const args = [programOf('docs/getting-started.md', 'first-app.mts')];
  const started = [];
  try {
    for (const awaited of [/importing/, /this is/]) {
      started.push(new RecordedProcess('$ node first-app.mts', args, env, (text) => text));
      await started.at(-1).prints(awaited);
    }
    const [first, second] = started;
    const texts = (when) => [
      `# the first terminal${when}\n${first.text()}`,
      `# the second terminal\n${second.text()}`,
    ];
    const before = texts('');
    for (const one of started) one.mark();
    first.kill('SIGINT');
    await Promise.all([first.prints(/stops/), second.prints(/importing/)]);
    return terminal([...before, ...texts(', after Ctrl-C')].join('\n\n'));
  } finally {
    for (const one of started) one.kill();
    rmSync(home, { recursive: true, force: true });
  }
}

/** Runs the three agents of the guide once. Each section shows a part of the output. */
let guideOutputs;

export async function guideOutput(name) {
  guideOutputs ??= await runGuide();
  return terminal(guideOutputs[name]);
}

async function runGuide() {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-docs-'));
  const terminals = new GuideTerminals(folder);
  try {
    return await terminals.run();
  } finally {
    terminals.end();
    rmSync(folder, { recursive: true, force: true });
  }
}

class GuideTerminals {
  #env;
  #folder;
  #processes = [];

  constructor(folder) {
    this.#folder = folder;
    this.#env = { ...process.env, XDG_RUNTIME_DIR: folder, HEARSAY_HOME: join(folder, 'home') };
  }

  async run() {
    const outputs = {};
    const a = this.#agent('--name a --http 8080 --log info');
    await a.prints(/is up at/);
    outputs.first = a.text();
    const b = this.#agent('--name b --bind 127.0.0.1:7947 --join 127.0.0.1 --tag role=db');
    await b.prints(/is up at/);
    const c = this.#agent('--name c --bind 127.0.0.1:7948 --join 127.0.0.1');
    await c.prints(/is up at/);
    await a.prints(/member c \(instance \w+\) joined/);
    outputs.second = b.text();
    outputs.third = c.text();
    outputs.members = this.#hearsay('members --name a');
    const program = this.#start('$ node first-cluster.mts', [
      programOf('docs/guide/agent.md', 'first-cluster.mts'),
    ]);
    await program.prints(/(?:.*\n){4}/);
    await sleep(3000); // Until all agents have pinged each other.

    a.mark();
    b.kill();
    await a.prints(/member b \(instance \w+\) failed/);
    outputs.kill = `$ kill -9 ${b.pid}\n\n# the first terminal\n${a.text()}`;

    a.mark();
    const left = this.#hearsay('leave --name c');
    await a.prints(/member c \(instance \w+\) left/);
    outputs.leave = `${left}\n\n# the first terminal\n${a.text()}`;
    outputs.program = program.text();
    return outputs;
  }

  /** Ends the processes that this run has started. */
  end() {
    for (const one of this.#processes) one.kill();
  }

  #agent(args) {
    return this.#start(`$ hearsay agent ${args}`, [main, 'agent', ...args.split(' ')]);
  }

  #start(line, args) {
    const running = new RecordedProcess(line, args, this.#env, (text) => this.#public(text));
    this.#processes.push(running);
    return running;
  }

  #hearsay(args) {
    const { stdout, stderr } = run([main, ...args.split(' ')], this.#env);
    return this.#public(`$ hearsay ${args}\n${stdout}${stderr}`).trimEnd();
  }

  #public(text) {
    return text
      .replaceAll(this.#env.HEARSAY_HOME, '~/.local/state/hearsay')
      .replaceAll(this.#folder, '/run/user/1000')
      .replace(/dashboard http:\S+/, '$&/#token=…'); // As on a terminal.
  }
}

/** A process with its recorded output. */
export class RecordedProcess {
  #child;
  #output;
  #from = 0;
  #clean;

  constructor(line, args, env, clean) {
    this.#output = `${line}\n`;
    this.#clean = clean;
    this.#child = spawn(process.execPath, args, { env, cwd: root });
    const add = (chunk) => {
      this.#output += chunk;
    };
    this.#child.stdout.on('data', add);
    this.#child.stderr.on('data', add);
  }

  get pid() {
    return this.#child.pid;
  }

  /** Clears the output, so `text` and `prints` only see later lines. */
  mark() {
    this.#from = this.#output.length;
  }

  text() {
    return this.#clean(this.#output.slice(this.#from)).trim();
  }

  async prints(pattern) {
    for (let waitedMs = 0; !pattern.test(this.text()); waitedMs += 20) {
      if (waitedMs > 30_000) throw new Error(`${pattern} is not in:\n${this.text()}`);
      await sleep(20);
    }
  }

  kill(signal = 'SIGKILL') {
    this.#child.kill(signal);
  }
}
