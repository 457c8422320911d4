/** The node that a data directory belongs to. */
import { join } from 'node:path';
import { HearsayError, UsageError } from '../../core/index.ts';
import { unusableError } from './data-dir-errors.ts';
import { readLog, type LogContents } from './log-file.ts';
import { SIGNED_VERSION } from './log-frames.ts';
import { expandHome } from '../files/text-file.ts';

interface Owner {
  readonly cluster: string;
  readonly name: string;
}

/**
 * Returns the name of the node that has used this directory before, if any.
 *
 * @throws HearsayError DATA_DIR_UNUSABLE
 */
export function savedName(path: string): string | undefined {
  try {
    const owner = readLog(join(expandHome(path), 'log'))?.owner;
    return owner && parseOwner(owner).name;
  } catch (error) {
    throw unusableError(path, error);
  }
}

/** Rejects the log of a newer version. */
export function checkVersion(path: string, { version = 0 }: LogContents): void {
  if (version <= SIGNED_VERSION) return;
  const text = `its log uses format version ${version}: use a newer version of hearsay`;
  throw new HearsayError('DATA_DIR_UNUSABLE', `data directory ${path}: ${text}`);
}

/** Rejects the log of another node, or of a newer version. */
export function checkOwner(path: string, log: LogContents, expected: Owner): void {
  checkVersion(path, log);
  if (log.owner === undefined) return;
  const { cluster, name } = parseOwner(log.owner);
  if (cluster === expected.cluster && name === expected.name) return;
  throw new UsageError(
    'DATA_DIR_FOREIGN',
    `data directory ${path} belongs to node "${name}" of cluster "${cluster}", not to ` +
      `"${expected.name}" of "${expected.cluster}": use those names, or choose another directory`,
  );
}

function parseOwner(record: Uint8Array): Owner {
  return JSON.parse(new TextDecoder().decode(record)) as Owner;
}
