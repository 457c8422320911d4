// What an agent reports after one member was paused: four real processes.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { main, run, RecordedProcess } from './command-output.mjs';
import { terminal } from './table.mjs';

const names = ['a', 'b', 'c', 'd'];
/** Long enough for a suspicion, too short for a death. */
const pauseMs = 3500;

export async function suspicionOutput() {
  const folder = mkdtempSync(join(tmpdir(), 'hearsay-docs-'));
  const env = { ...process.env, XDG_RUNTIME_DIR: folder };
  const agents = new Map();
  try {
    for (const [i, name] of names.entries()) {
      const seeds = i === 0 ? '' : ' --join 127.0.0.1:7946';
      const args = `--name ${name} --bind 127.0.0.1:${7946 + i} --tag rack=r${i}${seeds}`;
      const line = [main, 'agent', ...args.split(' ')];
      const agent = new RecordedProcess(`$ hearsay agent ${args}`, line, env, (text) => text);
      agents.set(name, agent);
      await agent.prints(/is up at/);
    }
    return terminal(await observe(env, agents));
  } finally {
    for (const agent of agents.values()) agent.kill();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function observe(env, agents) {
  const hearsay = (args) => run([main, ...args.split(' ')], env).stdout;
  const history = async (member, type) => {
    for (let waitedMs = 0; waitedMs < 30_000; waitedMs += 200) {
      const { history } = JSON.parse(hearsay(`members ${member} --name a --json`));
      if (history.some((entry) => entry.type === type)) return;
      await sleep(200);
    }
    throw new Error(`${member}: no entry '${type}' in its history`);
  };
  await sleep(6000); // Every agent has probed every other.
  agents.get('c').kill('SIGSTOP');
  await sleep(pauseMs);
  agents.get('c').kill('SIGCONT');
  await history('c', 'refuted');
  return `$ hearsay members c\n${hearsay('members c --name a')}`;
}
