/** Loads a user's file into this thread, and turns its faults into errors with a line. */
import { spawnSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { format } from 'node:util';
import { printable } from '../../../core/printable.ts';
import { readBytes } from '../../../live/files/text-file.ts';
import type { GossipModule } from '../../own/gossip-program.ts';
import {
  FileError,
  momentText,
  ResultError,
  thrownText,
  type OwnFile,
} from '../../own/own-file.ts';
import { Activity } from './activity.ts';
import { fileOf } from '../options/design-path.ts';
import { freshUrls } from './fresh-modules.ts';
import { watchPromises, watchRealWorld } from './real-world.ts';
import { watchSources } from './source-hash.ts';

const FILE_BYTES_MAX = 2 ** 20;
/** A search calls the file millions of times. */
const CONSOLE_LINES_MAX = 1000;

type Exports = Pick<OwnFile, 'check' | 'done' | 'faults' | 'measure' | 'program'>;

export interface LoadedFile extends OwnFile {
  /** Evaluates the file again. Undefined unless its exports could see earlier runs. */
  readonly reload: (() => Promise<Exports>) | undefined;
  /** Hashes the source of the file, and of what it has imported. */
  readonly sourceHash: () => string;
}

/** @throws UsageError if the file cannot be read or is no program */
export async function loadFile(design: string, activity = new Activity()): Promise<LoadedFile> {
  const path = fileOf(design);
  const url = checkedUrl(path);
  const placeOf = (thrown: unknown, line = lineIn(thrown, url)): string =>
    line ? `${path}:${line}` : path;
  const errorOf = (thrown: unknown, line?: number): FileError =>
    new FileError(placeOf(thrown, line), textOf(thrown), activity.moment);
  /** Kept, because the file may catch it. */
  let misuse: Error | undefined;
  const noteUse = (advice: string): Error | undefined => {
    if (activity.call === 0) return undefined;
    const error = new Error(advice);
    // Node.js itself uses promises and timers, to load a module or to print a line.
    const callers = splitStack(error, url);
    return callers.length > 1 && !callers[0]!.includes('node:internal/streams')
      ? (misuse ??= error)
      : undefined;
  };
  watchRealWorld((advice) => {
    const error = noteUse(advice);
    if (error !== undefined) throw error;
  });
  redirectConsole(activity);

  const source = sourceOf(path);
  const sourceHash = watchSources(url);
  const freshUrl = freshUrls(url);
  const exported = await importFile(path, url, activity, errorOf);
  const reload = async (): Promise<Exports> => {
    if (sourceOf(path) !== source)
      throw new FileError(path, 'the file changed while the command was running');
    return importFile(path, freshUrl(), activity, errorOf);
  };

  watchPromises((advice) => {
    if (activity.moment === undefined) return; // Top-level await is fine.
    // The rest of an async function runs after its call was refused, and fails then.
    if (misuse === undefined && noteUse(advice))
      process.off('unhandledRejection', ignore).on('unhandledRejection', ignore);
  });
  const guard: OwnFile['guard'] = (moment, run) => {
    activity.enter(moment);
    try {
      run();
      if (misuse !== undefined) throw misuse;
    } catch (error) {
      throw errorOf(misuse ?? error);
    } finally {
      misuse = undefined;
      activity.leave();
    }
  };
  const file = { name: basename(path), ...exported, guard, placeOf, format, sourceHash };
  if (!mayRemember(source, exported)) return { ...file, reload: undefined };
  // Reloading doesn't reach the functions of installed packages.
  return { ...file, reload, isReused: true };
}

async function importFile(
  path: string,
  url: string,
  activity: Activity,
  errorOf: (thrown: unknown, line?: number) => FileError,
): Promise<Exports> {
  activity.enter();
  const module = (await import(url)
    .catch((error: unknown) => {
      const line = lineIn(error, url) ?? syntaxErrorLine(path);
      if (error instanceof SyntaxError && line) error.message += typingAdvice(path, line);
      throw errorOf(error, line);
    })
    .finally(() => activity.leave())) as GossipModule;
  // The default export of a CommonJS file is all of `module.exports`.
  const {
    check,
    done,
    default: program,
    faults,
    measure,
  } = { ...module, ...Object(module.default) } as GossipModule;
  if (typeof program !== 'function') {
    const example = 'export default function agent(node, options) { … }';
    throw new FileError(path, `the default export is not a function: write \`${example}\``);
  }
  return { check, done, faults, measure, program };
}

/** Looks for variables and imports outside the exports. Needless reloads would leak modules. */
function mayRemember(source: string, { check, done, measure, program }: Exports): boolean {
  const observers = [measure, check, done].filter((one) => typeof one === 'function');
  const rest = [program, ...observers].reduce<string>(
    (text, one) => text.replace(String(one), ''),
    source,
  );
  const variable = /\b(let|var|static|const(?! (check|done|faults|measure) =))\b/;
  return observers.length > 0 && (variable.test(rest) || /\bfrom\s*['"]|\brequire\(/.test(source));
}

function sourceOf(path: string): string {
  return new TextDecoder().decode(readBytes(path, FILE_BYTES_MAX));
}

function ignore(): void {}

/** @throws UsageError if Node.js could not load the file */
export function checkedUrl(design: string): string {
  const path = fileOf(design);
  if (readBytes(path, FILE_BYTES_MAX).includes(0))
    throw new FileError(path, 'save it as UTF-8 text');
  if (!/\.[cm]?[jt]s$/.test(path))
    throw new FileError(path, '--design needs a JavaScript file, such as agent.mjs');
  return pathToFileURL(realpathSync(path)).href;
}

function textOf(thrown: unknown): string {
  if (!(thrown instanceof Error)) return format('it threw %o', thrown);
  const text = thrownText(thrown);
  const mayBeCommonJs = thrown.stack?.includes('wrapSafe') && text.includes("token 'export'");
  if (text.includes('module is not defined')) return 'write `export default`, not `module.exports`';
  return mayBeCommonJs ? `${text}: rename the file to end in .mjs` : text;
}

/** The innermost line of the file in the stack of an error. */
function lineIn(thrown: unknown, url: string): number | undefined {
  if (thrown instanceof ResultError) {
    const [before, after] = sourceOf(fileURLToPath(url)).split(thrown.source);
    return after === undefined ? undefined : before!.split('\n').length;
  }
  const [, after = ''] = thrown instanceof Error ? splitStack(thrown, url) : [];
  return Number.parseInt(after, 10) || undefined;
}

/** Splits a stack at each frame of the file. ES modules appear as URLs, and CommonJS as paths. */
function splitStack({ stack = '' }: Error, url: string): string[] {
  const frames = stack.replaceAll(/\?copy=\d+/g, '');
  return frames.split(`${frames.includes(url) ? url : fileURLToPath(url)}:`);
}

/** An import does not say where a syntax error is, but `node --check` does. */
function syntaxErrorLine(path: string): number | undefined {
  const { stderr } = spawnSync(process.execPath, ['--check', '--input-type=module'], {
    input: readBytes(path, FILE_BYTES_MAX),
    encoding: 'utf8',
  });
  return path.endsWith('ts')
    ? undefined
    : Number(/^\[stdin\]:(\d+)$/m.exec(stderr)?.[1]) || undefined;
}

/** Names causes of a syntax error that are hard to see. */
function typingAdvice(path: string, line: number): string {
  const text = sourceOf(path).split('\n')[line - 1] ?? '';
  const [mark] =
    /[\uFFFD，；：（）“”‘’。]/.exec(text.replace(/\/\/.*|'.*?'|".*?"|`.*?`/g, '')) ?? [];
  if (mark === undefined) return '';
  return mark === '\uFFFD'
    ? ': save it as UTF-8 text'
    : `: replace ${mark} with its ASCII equivalent`;
}

/** Keeps `console.log` out of the results, and adds the node and the time. */
function redirectConsole(activity: Activity): void {
  let lines = 0;
  const print = (...parts: unknown[]): void => {
    if (++lines > CONSOLE_LINES_MAX) return;
    const { moment } = activity;
    const start = moment ? `${momentText(moment)}: ` : '';
    const text = lines < CONSOLE_LINES_MAX ? format(...parts) : '(further lines omitted)';
    for (const line of text.split('\n')) process.stderr.write(`${printable(start + line)}\n`);
  };
  Object.assign(console, { log: print, info: print, debug: print, warn: print, error: print });
}
