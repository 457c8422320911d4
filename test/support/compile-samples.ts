/** Compiles a manual's samples in strict mode, against the declarations of this build. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from './ensure-built.ts';
import { installProject } from './installed-project.ts';

export interface SampleFile {
  readonly path: string;
  readonly code: string;
}

/** Pages whose JavaScript blocks must compile too. */
const TYPESCRIPT_FIRST = /^(README|docs.(getting-started|guide))\b/;

const TSCONFIG = {
  compilerOptions: {
    strict: true,
    checkJs: true,
    noEmit: true,
    target: 'es2025',
    lib: ['es2025', 'esnext.disposable'],
    // Next.js imports modules without their extension.
    module: 'preserve',
    moduleDetection: 'force',
    // Node.js runs a sample by removing its types.
    verbatimModuleSyntax: true,
    erasableSyntaxOnly: true,
    types: ['node'],
    allowImportingTsExtensions: true,
    paths: {
      hearsay: [join(root, 'dist/entries/hearsay.d.ts')],
      'hearsay/*': [join(root, 'dist/entries/*.d.ts')],
    },
  },
};

/** Returns a file for each sample, named by its first line or else by its position. */
export function sampleFilesOf(page: string, text: string): SampleFile[] {
  return [...text.matchAll(/```([jt]s)\n(.*?)```/gs)]
    .filter(([, language]) => language === 'ts' || TYPESCRIPT_FIRST.test(page))
    .map(([, language, code = ''], index) => {
      const name = /^\/\/ (\S+\.m?[jt]s)\n/.exec(code)?.[1] ?? `${index + 1}.${language}`;
      return { path: join(page.replace(/\.md$/, ''), name), code };
    });
}

/**
 * Returns the compiler's output and exit code.
 *
 * @param name of the project's folder in `.cache`
 * @param globals declares the names that the samples use without defining them
 */
export async function compileSamples(
  name: string,
  samples: readonly SampleFile[],
  globals: string,
) {
  const project = join(root, '.cache', name);
  const folder = join(project, 'pages');
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };
  await installProject('test/adapters/other-caches', project);
  rmSync(folder, { recursive: true, force: true });
  for (const { path, code } of samples) write(path, code);
  write('docs/guide/scripts/cluster.mts', "export let cluster: import('hearsay').Cluster;");
  write('names.d.ts', globals);
  write('tsconfig.json', JSON.stringify(TSCONFIG));
  const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  const { stdout, status } = spawnSync(process.execPath, [tsc], { cwd: folder, encoding: 'utf8' });
  return { stdout, status };
}
