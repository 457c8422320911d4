/** The step back from a signed data directory to the format of earlier releases. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { HearsayError } from '../../core/index.ts';
import { countUnsignedKeys } from '../../features/state/wire/saved-entries.ts';
import { takenError, unusableError } from './data-dir-errors.ts';
import { checkVersion } from './data-dir-owner.ts';
import { LockSocket } from './lock-socket.ts';
import { readLog, writeLogVersion } from './log-file.ts';
import { UNSIGNED_VERSION } from './log-frames.ts';

interface Downgrade {
  /** False if the log had version 1 already. */
  readonly changed: boolean;
  /** Number of map keys without a signature. */
  readonly unsignedKeys: number;
}

/**
 * Gives the log version 1, and changes no record.
 *
 * @throws HearsayError DATA_DIR_TAKEN or DATA_DIR_UNUSABLE
 */
export async function downgradeDataDir(given: string): Promise<Downgrade> {
  const path = resolve(given);
  const file = join(path, 'log');
  if (!existsSync(file)) throw noLogError(path);
  let lock: LockSocket | undefined;
  try {
    lock = await LockSocket.acquire(path);
    if (lock === undefined) throw takenError(path);
    const log = readLog(file);
    if (log !== undefined) checkVersion(path, log);
    if (log?.owner === undefined) throw noLogError(path);
    const changed = log.version !== UNSIGNED_VERSION;
    if (changed) writeLogVersion(file, UNSIGNED_VERSION);
    return { changed, unsignedKeys: countUnsignedKeys(log.records) };
  } catch (error) {
    throw error instanceof HearsayError ? error : unusableError(path, error);
  } finally {
    await lock?.release();
  }
}

function noLogError(path: string): HearsayError {
  const text = `data directory ${path} has no readable log: pass a node's --data-dir`;
  return new HearsayError('DATA_DIR_UNUSABLE', text);
}
