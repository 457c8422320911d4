/** With `declaration` on, a program can export whatever the package returns or takes. */
import { beforeAll, describe, expect, test } from 'vitest';
import { BUILD_MS_MAX } from '../support/ensure-built.ts';
import { exportingPrograms } from './exporting-program.ts';
import { ENTRIES, OLDEST_TYPESCRIPT, PackageProject } from './package-project.ts';

const FLAGS =
  '--strict --declaration --emitDeclarationOnly --outDir out --skipLibCheck --target es2022 ' +
  '--types node --module nodenext';
const PATHS = ENTRIES.map(({ name }) => name);

const project = new PackageProject();
let programs: Map<string, string[]>;

beforeAll(() => {
  project.install(...OLDEST_TYPESCRIPT);
  project.linkPeers('socket.io'); // The NestJS adapter inherits types from it.
  programs = exportingPrograms(project, PATHS);
}, BUILD_MS_MAX);

// To fix a failure, export the type from an import path, or make it an alias that its own file
// doesn't export. If another path has it already, see `export type {}` in CONTRIBUTING.md.
test.each(PATHS)('a program that imports only %s can name all its types', (path) => {
  expect(errorsOf('7', 'mts', programs.get(path)!)).toEqual([]);
});

describe.each([
  ['5.4', 'mts'],
  ['7', 'cts'],
])('with TypeScript %s in an .%s file', (version, extension) => {
  test.each(['hearsay', 'hearsay/testing'])('%s can, too', (path) => {
    expect(errorsOf(version, extension, programs.get(path)!)).toEqual([]);
  });
});

test('the check finds hidden types in fields, results, parameters, overloads and unions', () => {
  const hidden = ['Field', 'Result', 'Parameter', 'Overload', 'Variant', 'Chosen'];
  const folder = 'node_modules/hearsay/dist';
  project.write(
    `${folder}/hidden.d.ts`,
    ...hidden.map((name) => `export interface ${name} { ${name}: 1 }`),
  );
  project.write(
    `${folder}/entries/planted.d.ts`,
    `import type { ${hidden.join(', ')} } from '../hidden.js';`,
    'export declare class Box { get field(): Field[]; open(): Promise<{ result: Result }> }',
    'export declare function take(first: 1): Overload;',
    'export declare function take(listener: (value: Parameter) => void): void;',
    'export type Either = Variant | string;',
    `export type Row<N extends 'a' | 'b'> = { row: { a: 1; b: Chosen }[N] };`,
  );
  const [lines] = exportingPrograms(project, ['hearsay/planted']).values();
  const errors = errorsOf('7', 'mts', lines!).join('\n');
  expect(hidden.filter((name) => !errors.includes(`'${name}'`))).toEqual([]);
});

/** Returns each error with the line that caused it. */
function errorsOf(version: string, extension: string, lines: string[]): string[] {
  const file = `program.${extension}`;
  project.write(file, ...lines);
  const { status, stdout, stderr } = project.attempt(
    project.compiler(version),
    ...FLAGS.split(' '),
    file,
  );
  if (status === 0) return [];
  return `${stdout}${stderr}`
    .trim()
    .split(/\n(?! )/)
    .map((error) => {
      const [, line] = /^program\.\w+\((\d+)/.exec(error) ?? [];
      return `${error}\n${lines[Number(line) - 1] ?? ''}`;
    });
}
