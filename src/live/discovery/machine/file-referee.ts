/**
 * The referee of one machine: numbered files in a folder, of which the highest is the record.
 *
 * A writer links its file under the next number, which only one process can do. Nothing is flushed,
 * because a record is of no use after a reboot: no holder is left, and the clock has moved on.
 */
import { createHash, randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { uptime } from 'node:os';
import { basename, dirname, join } from 'node:path';
import type { Referee, RefereeChange, RefereeRecord } from '../../../cluster/options/referee.ts';
import { makeFolder, retryWhileBusy } from '../../disk/disk.ts';
import { pathsIn, unusableError } from './cluster-folder.ts';

/**
 * @param boot tells apart machines that share the folder. Empty if it is not known.
 * @param check rejects if this process must not use the record
 */
export function fileReferee(
  clusterFolder: string,
  boot: string,
  check?: () => Promise<void>,
): Referee {
  const folder = join(clusterFolder, `${PREFIX}${boot.slice(0, 8)}`);
  const answer = async (run: () => RefereeRecord | undefined) => {
    try {
      await check?.();
      return { record: run() };
    } catch (error) {
      throw unusableError(clusterFolder, error);
    }
  };
  removeEarlierBoots(folder, boot !== '');
  return {
    read: () => answer(() => read(folder)),
    replace: (change) => answer(() => replace(folder, change)),
  };
}

function read(folder: string): RefereeRecord | undefined {
  for (;;) {
    const [number] = numbersIn(folder);
    if (number === undefined) return undefined;
    const path = join(folder, `${number}`);
    try {
      return recordOf(
        number,
        retryWhileBusy(() => fs.readFileSync(path, 'utf8')),
      );
    } catch (error) {
      // A writer has just replaced it.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
}

function replace(folder: string, { version, text }: RefereeChange): RefereeRecord | undefined {
  const draft = join(folder, `${randomUUID()}.new`);
  const number = Number.parseInt(version ?? '0') + 1;
  makeFolder(folder);
  try {
    // The draft comes first, so that the link fails if the folder is deleted after the comparison.
    fs.writeFileSync(draft, text, { mode: 0o600 });
    if (read(folder)?.version !== version) return undefined;
    retryWhileBusy(() => fs.linkSync(draft, join(folder, `${number}`)));
  } catch (error) {
    if (['EEXIST', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? ''))
      return undefined;
    throw error;
  } finally {
    remove(draft);
  }
  // After a pause of this process, the number may have been used and deleted again.
  const [highest, ...older] = numbersIn(folder);
  for (const each of older) remove(join(folder, `${each}`));
  return highest === number ? recordOf(number, text) : undefined;
}

function remove(path: string): void {
  retryWhileBusy(() => fs.rmSync(path, { force: true }));
}

/** Numbers start again after a deletion, so the version also has a hash. */
function recordOf(number: number, text: string): RefereeRecord {
  return { text, version: `${number}-${createHash('sha256').update(text).digest('base64url')}` };
}

/** Highest first. */
function numbersIn(folder: string): number[] {
  const names = fs.existsSync(folder) ? fs.readdirSync(folder) : [];
  return names.flatMap((name) => (/^\d+$/.test(name) ? Number(name) : [])).sort((a, b) => b - a);
}

function removeEarlierBoots(own: string, isOfThisBoot: boolean): void {
  const bootMs = Date.now() - uptime() * 1000;
  for (const path of pathsIn(dirname(own))) {
    if (!basename(path).startsWith(PREFIX) || (path === own && isOfThisBoot)) continue;
    try {
      if (fs.statSync(path).mtimeMs < bootMs) fs.rmSync(path, { recursive: true });
    } catch {
      // Another process was first.
    }
  }
}

const PREFIX = 'referee-';
