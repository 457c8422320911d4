/** Reads the options of experiments that are called from code. */
import { nearestName } from '../../core/setting-text.ts';
import { EXAMPLES_ADVICE, isExample, type ExampleName } from '../own/examples.ts';
import type { GossipModule, LabProgram } from '../own/gossip-program.ts';
import { OwnDesign } from '../own/own-design.ts';
import { FileError, ResultError, thrownText, type OwnFile } from '../own/own-file.ts';
import { KEEP_STATE_INSIDE } from '../own/own-node.ts';
import { refuse } from '../basics/parameter.ts';
import { systemKey } from '../designs/system-names.ts';
import type { Topology } from '../../sim/scenario/topology.ts';
import type { OwnOptions } from '../own/own-config.ts';

/** @throws UsageError BAD_OPTION */
export function refuseUnknownOptions(options: unknown, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null)
    refuse('pass the options as an object, such as { nodes: 100 }');
  const name = Object.keys(options).find((key) => !known.includes(key));
  if (name === undefined) return;
  const nearest = nearestName(name, known);
  const advice = nearest ? `did you mean ${nearest}?` : `choose from ${known.join(', ')}`;
  refuse(`${name}: unknown option; ${advice}`);
}

const warned = new Set<string>();

export function warnOnce(text: string): void {
  if (!warned.has(text))
    globalThis.process?.emitWarning?.(`hearsay/lab: ${text}`, 'HearsayWarning');
  warned.add(text);
}

/** Unlike the CLI, this patches no globals, so it cannot stop an endless loop. */
export function designOf(
  design: LabProgram | GossipModule | ExampleName,
  options?: OwnOptions,
  topology?: Topology,
): OwnDesign {
  const module =
    typeof design === 'function'
      ? { default: design }
      : isExample(design)
        ? loadExample(design)
        : design;
  if (typeof module?.default !== 'function')
    refuse(
      "design: pass an agent function, or a module: import * as design from './agent.mjs'. " +
        EXAMPLES_ADVICE,
    );
  const { check, done, default: program, faults, measure } = module;
  const given = systemKey(program.name) ? `own ${program.name}` : program.name || 'agent';
  const name = isExample(design) ? `${design}.mjs` : given;
  const placeOf = (thrown: unknown): string =>
    (thrown instanceof Error &&
      !(thrown instanceof ResultError) &&
      USER_FRAME.exec(thrown.stack ?? '')
        ?.slice(1)
        .join('')) ||
    name;
  const guard: OwnFile['guard'] = (moment, run) => {
    try {
      run();
    } catch (cause) {
      throw Object.assign(new FileError(placeOf(cause), thrownText(cause), moment), { cause });
    }
  };
  const exported = { program, check, done, faults, measure };
  // An imported module can't be reloaded, and only the CLI and the playground show logs.
  const file = { name, ...exported, guard, isReused: true, placeOf, format: () => '' };
  const own = new OwnDesign(file, options, topology);
  if (!own.hasRepeatableState)
    warnOnce(`${name}: state() differs between runs with the same seed: ${KEEP_STATE_INSIDE}`);
  return own;
}

/** Needs Node.js and the files of the package. Bundlers don't follow this import. */
function loadExample(name: ExampleName): GossipModule {
  try {
    const load = process.getBuiltinModule('node:module').createRequire(import.meta.url);
    return load(`../../../examples/gossip/${name}.mjs`) as GossipModule;
  } catch {
    return refuse(
      `design: ${name} can't be loaded here: copy examples/gossip/${name}.mjs and import it`,
    );
  }
}

/** The file name and line of the innermost call outside Node.js and installed packages. */
const USER_FRAME = /^ +at (?!.*(?:node:|node_modules)).*[/\\]([^/\\?]+)(?:\?\S*)?(:\d+):\d+\)?$/m;
