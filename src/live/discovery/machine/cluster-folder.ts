/**
 * Folder of one cluster on this machine, private to the user.
 *
 * | file                   | has                                                              |
 * | ---------------------- | ---------------------------------------------------------------- |
 * | `secret`               | the generated key                                                |
 * | `ID.json`, `ID.sock`   | a process, see `process-files.ts`                                |
 * | `referee-BOOT/N`       | the record of the locks, see `file-referee.ts`                   |
 * | `HASH.app`             | an application that has run here, so that commands find it       |
 */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { HearsayError } from '../../../core/index.ts';
import { parseSwitch } from '../../../core/setting-text.ts';
import { makeFolder, renameFile } from '../../disk/disk.ts';
import { refusalText } from '../../disk/access.ts';
import { createOnce, homeOf, makePrivateFolder } from '../../disk/home-folder.ts';
import type { Application } from '../application.ts';
import type { Variables } from '../plan.ts';
import { loadCrypto } from '../../net/load-crypto.ts';

/** A cluster in which an application runs, or has run. */
export interface KnownCluster {
  readonly application: Application;
  /** Undefined if the application has not chosen a name. */
  readonly givenName?: string | undefined;
  readonly hasGivenSecret: boolean;
  /** `container`: the folder, but locks are refused. `network`: the folder is only a note. */
  readonly source: 'machine' | 'container' | 'network';
  /** Only with the source `network`. */
  readonly network?: {
    readonly cluster: string;
    readonly givenName: string | undefined;
    readonly place: string;
  };
  /** True if HEARSAY_APART is set. */
  readonly isApart?: boolean;
}

export interface FoundCluster extends KnownCluster {
  readonly folder: string;
  /** Time at which the application last started in this cluster. */
  readonly startMs: number;
}

export class ClusterFolder {
  readonly path: string;
  readonly known: KnownCluster;

  /** @throws HearsayError FOLDER_UNUSABLE */
  constructor(known: KnownCluster, variables: Variables) {
    this.known = known;
    const home = checkedHome(variables);
    try {
      makeFolder(home);
      this.path = join(fs.realpathSync(home), folderNameOf(known));
    } catch (error) {
      throw unusableError(home, error);
    }
  }

  get secretFile(): string {
    return join(this.path, 'secret');
  }

  /**
   * Creates the folder and its secret, if they are missing.
   *
   * @throws HearsayError FOLDER_UNUSABLE
   */
  create(secrets: () => readonly string[]): void {
    try {
      makePrivateFolder(this.path);
      if (!fs.existsSync(this.secretFile)) createOnce(this.secretFile, secrets().join('\n'));
    } catch (error) {
      throw unusableError(this.path, error);
    }
  }

  /** Notes that the application runs in this cluster now. Throws system errors. */
  noteApplication(): void {
    const { root, environment } = this.known.application;
    const path = join(this.path, `${hashOf([root, environment, this.known.source])}.app`);
    const temporary = join(this.path, loadCrypto().randomUUID());
    fs.writeFileSync(temporary, JSON.stringify(this.known));
    renameFile(temporary, path);
  }
}

export function clusterNameOf({ application, givenName, network }: KnownCluster): string {
  return network?.cluster ?? givenName ?? `${application.name}-${application.environment}`;
}

/** Nodes with seeds have another folder, so that nodes of one machine do not join them. */
export function folderNameOf(known: KnownCluster): string {
  const { application, givenName, network } = known;
  const parts = network === undefined ? [] : ['network'];
  return hashOf([givenName ?? application.root]) + hashOf([clusterNameOf(known), ...parts]);
}

export function isApartSet(variables: Variables): boolean {
  return parseSwitch(variables['HEARSAY_APART'] ?? '') === true;
}

/** Returns the clusters of this user, the one with the latest start first. */
export function knownClusters(variables: Variables): FoundCluster[] {
  return readNotes(pathsIn(checkedHome(variables)).flatMap(pathsIn));
}

/** Returns only clusters that have the file of a process, because there can be many others. */
export function usedClusters(variables: Variables): FoundCluster[] {
  const folders = pathsIn(checkedHome(variables)).map(pathsIn);
  return readNotes(folders.filter((paths) => paths.some((path) => path.endsWith('.json'))).flat());
}

function readNotes(paths: readonly string[]): FoundCluster[] {
  return paths
    .filter((path) => path.endsWith('.app'))
    .flatMap((path) => {
      try {
        const known = JSON.parse(fs.readFileSync(path, 'utf8')) as KnownCluster;
        if (typeof known.application.root !== 'string') return [];
        return { ...known, folder: dirname(path), startMs: fs.statSync(path).mtimeMs };
      } catch {
        return []; // The next start writes it again.
      }
    })
    .sort((a, b) => b.startMs - a.startMs);
}

/** @param why a text, or an error of the system */
export function unusableError(path: string, why: unknown): HearsayError {
  if (why instanceof HearsayError) return why;
  const { code, message = String(why) } = why as Partial<NodeJS.ErrnoException>;
  const cause = refusalText(why, path) ?? code ?? message;
  return new HearsayError(
    'FOLDER_UNUSABLE',
    `processes find each other in ${path}, which is unusable (${cause}): fix that, or set ` +
      'HEARSAY_HOME to the same writable folder for all processes of the application',
    { cause: why },
  );
}

/** @throws HearsayError FOLDER_UNUSABLE */
function checkedHome(variables: Variables): string {
  try {
    return homeOf(variables);
  } catch (error) {
    throw unusableError('the home folder', error);
  }
}

export function pathsIn(folder: string): string[] {
  try {
    return fs.readdirSync(folder).map((name) => join(folder, name));
  } catch {
    return [];
  }
}

/** Short, because the path of a socket is limited. */
function hashOf(parts: readonly string[]): string {
  return loadCrypto().createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 8);
}
