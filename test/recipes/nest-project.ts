/** `examples/nest` with the packed package: as CommonJS with NestJS 11, as ES modules with 12. */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { AppProcess } from '../support/app-process.ts';
import { installProject } from '../support/installed-project.ts';
import { packedPackage } from '../support/packed-package.ts';

export const NEST_VERSIONS = [11, 12] as const;

const run = promisify(execFile);
let tarball: string | undefined;

/**
 * Returns the folder of the compiled application.
 * @param addFiles writes more files to compile
 */
export async function buildNestProject(
  version: number,
  addFiles?: (folder: string) => void,
): Promise<string> {
  const folder = resolve(`.cache/recipes/nest-${version}`);
  await installProject(`test/recipes/nest/${version}`, folder);
  await unpackHearsay(folder);
  cpSync('examples/nest', folder, { recursive: true });
  cpSync('test/recipes/nest/module.spec.ts', join(folder, 'module.spec.ts'));
  addFiles?.(folder);
  const tsc = new AppProcess(['node_modules/typescript/bin/tsc'], { cwd: folder });
  if ((await tsc.ended()) !== 0) throw new Error(tsc.lines.join('\n'));
  return folder;
}

export async function unpackHearsay(folder: string): Promise<void> {
  tarball ??= packedPackage('.cache/recipes');
  const target = join(folder, 'node_modules/hearsay');
  rmSync(target, { recursive: true, force: true });
  mkdirSync(target, { recursive: true });
  await run('tar', ['-xzf', tarball, '-C', target, '--strip-components=1']);
}

/** Lines of the example that name the package, its node, or anything that is imported from it. */
export function linesWithHearsay(): string[] {
  const files = readdirSync('examples/nest').filter((file) => file.endsWith('.ts'));
  const text = files.map((file) => readFileSync(join('examples/nest', file), 'utf8')).join('');
  const imports = [...text.matchAll(/\{([^}]*)\} from 'hearsay/g)];
  const names = imports.flatMap(([, list]) => list!.match(/\w+/g)!);
  const pattern = new RegExp(['hearsay', 'cluster', ...names].join('|'));
  return text.split('\n').filter((line) => pattern.test(line));
}
