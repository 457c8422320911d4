// The worker of commands.ts. It starts the real program once for each command line, after removing
// all actions from Commander, so that the line is only parsed.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parentPort, workerData } from 'node:worker_threads';

const { folder, lines } = workerData;
const { prototype } = createRequire(join(folder, 'package.json'))('commander').Command;
const { parseAsync } = prototype;
const entry = pathToFileURL(join(folder, 'dist', 'entries', 'program.js'));
const flags = {};
let starts = 0;
let outcome;

prototype.action = prototype.hook = function () {
  return this;
};
prototype.parseAsync = async function () {
  noteFlags(this, 'hearsay');
  outcome = await parseAsync.call(this).then(
    () => 'accepted',
    ({ code, exitCode }) => (exitCode === 0 ? 'accepted' : code),
  );
};
process.exit = () => {};
for (const stream of [process.stdout, process.stderr]) stream.setMaxListeners(0);

// The program loads its commands on demand, and these two lines load all of them. They are also
// harmless, so the check in `parse` fails before a line with an effect could run.
await parse(['--help']);
await parse(['sim', '--help']);
const outcomes = [];
for (const words of lines) outcomes.push(await parse(words));
parentPort.postMessage({ outcomes, flags }, []);

async function parse(words) {
  outcome = undefined;
  process.argv = [process.execPath, 'hearsay', ...words];
  starts += 1;
  await import(`${entry.href}?${starts}`); // A new URL runs the module again.
  if (outcome === undefined) throw new Error(`Commander did not parse: hearsay ${words.join(' ')}`);
  return outcome;
}

function noteFlags(command, name) {
  const own = command.options
    .filter(({ hidden }) => !hidden)
    .flatMap(({ long, short }) => [long, short].filter(Boolean));
  flags[name] = [...new Set([...(flags[name] ?? []), ...own])];
  for (const child of command.commands) noteFlags(child, `${name} ${child.name()}`);
}
