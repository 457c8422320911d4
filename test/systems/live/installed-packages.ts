/** Installs real programs from package registries, into a folder that all checkouts share. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { runProgram } from './real-programs.ts';

/** Returns the folder with the jars of a package and its dependencies: `group:artifact:version`. */
export async function mavenJars(coordinates: string): Promise<string> {
  const [group, artifact, version] = coordinates.split(':');
  return installed(`${artifact}-${version}`, `${artifact}-${version}.jar`, async (folder) => {
    const project = join(folder, 'pom.xml');
    writeFileSync(
      project,
      `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>hearsay</groupId>
  <artifactId>peers</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>${group}</groupId>
      <artifactId>${artifact}</artifactId>
      <version>${version}</version>
    </dependency>
  </dependencies>
</project>
`,
    );
    const copy = ['dependency:copy-dependencies', `-DoutputDirectory=${folder}`];
    return runProgram('mvn', ['-q', '-B', '-f', project, ...copy]);
  });
}

/** Compiles a Go file that uses one module, and returns the path of the program. */
export async function goProgram(file: string, module: string, version: string): Promise<string> {
  const source = readFileSync(file);
  const name = basename(file, '.go');
  const hash = createHash('sha256').update(source).update(version).digest('hex').slice(0, 12);
  const folder = await installed(`${name}-${hash}`, name, async (to) => {
    writeFileSync(join(to, 'main.go'), source);
    writeFileSync(join(to, 'go.mod'), `module ${name}\ngo 1.27\nrequire ${module} ${version}\n`);
    return runProgram('go', ['build', '-C', to, '-mod=mod', '-o', name, '.']);
  });
  return join(folder, name);
}

/**
 * Returns a cached folder. The first call installs it under another name, so that a failed or
 * parallel installation leaves no incomplete one.
 *
 * @param result a file that exists after the installation
 * @param install returns the output of the installer
 */
async function installed(
  name: string,
  result: string,
  install: (folder: string) => Promise<string>,
): Promise<string> {
  const cache = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
  const folder = join(cache, 'hearsay', name);
  if (existsSync(folder)) return folder;
  const part = `${folder}.${process.pid}`;
  mkdirSync(part, { recursive: true });
  const output = await install(part);
  if (!existsSync(join(part, result))) throw new Error(output);
  renameSync(part, folder);
  return folder;
}
