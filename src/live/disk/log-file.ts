/**
 * Append-only log on disk that can be replaced by a shorter one.
 *
 * After a kill or a power failure, the last appended record may be incomplete. A replacement is
 * written to another file and then renamed, so the path always has a complete log.
 */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { createFile, renameFile, retryWhileBusy, syncFolder, writeFully } from './disk.ts';
import { decodeFrames, encodeFrame, logLine, versionOf, type LogVersion } from './log-frames.ts';
import { SIGNED_VERSION, UNSIGNED_VERSION } from './log-frames.ts';
import { PieceWriter } from './piece-writer.ts';

export interface LogContents {
  /** First record, which names the owner. Undefined if the whole log is damaged. */
  readonly owner: Uint8Array | undefined;
  /** All other records, oldest first. */
  readonly records: readonly Uint8Array[];
  /** Offset after the last valid record. */
  readonly end: number;
  /** Bytes after `end`. */
  readonly damaged: Uint8Array;
  /** Undefined if the first line is damaged. */
  readonly version: number | undefined;
}

/** The start of a log. */
interface LogHead {
  readonly version: LogVersion;
  readonly owner: Uint8Array;
}

/** Returns undefined if the file does not exist. Throws system errors. */
export function readLog(path: string): LogContents | undefined {
  let data: Uint8Array;
  try {
    data = fs.readFileSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
  const version = versionOf(data);
  const isKnown = version === UNSIGNED_VERSION || version === SIGNED_VERSION;
  const frames = decodeFrames(data, logLine(UNSIGNED_VERSION).length);
  const isOurs = isKnown && frames.records.length > 0;
  const [owner, ...records] = isOurs ? frames.records : [];
  const end = isOurs ? frames.end : 0;
  return { owner, records, end, damaged: data.subarray(end), version };
}

/** Changes the version of a valid log. A crash leaves the old or the new one. */
export function writeLogVersion(path: string, version: LogVersion): void {
  const fd = fs.openSync(path, 'r+');
  try {
    writeFully(fd, logLine(version), 0);
    fs.fsyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
}

/**
 * Methods throw system errors. Then the log is unchanged or ends with bytes that {@link readLog}
 * reports as damaged.
 */
export class LogFile {
  readonly #path: string;
  readonly #head: LogHead;
  #fd: number;
  #bytes: number;
  #isClosed = false;

  /** Opens an existing log and removes the bytes after `end`. */
  static continue(path: string, head: LogHead, end: number): LogFile {
    const fd = fs.openSync(path, 'r+');
    try {
      if (fs.fstatSync(fd).size > end) {
        fs.ftruncateSync(fd, end);
        fs.fsyncSync(fd);
      }
      return new LogFile(path, head, fd, end);
    } catch (error) {
      fs.closeSync(fd);
      throw error;
    }
  }

  /** Writes an empty log. Replaces a file at the path. */
  static create(path: string, head: LogHead): LogFile {
    const file = startLog(path, head);
    try {
      commitLog(file, path);
    } catch (error) {
      file.close();
      throw error;
    }
    return new LogFile(path, head, file.fd, file.bytes);
  }

  private constructor(path: string, head: LogHead, fd: number, bytes: number) {
    this.#path = path;
    this.#head = head;
    this.#fd = fd;
    this.#bytes = bytes;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Writes without waiting for the disk. */
  append(frames: readonly Uint8Array[]): void {
    const data = Buffer.concat(frames);
    try {
      writeFully(this.#fd, data, this.#bytes);
    } catch (error) {
      this.#truncate();
      throw error;
    }
    this.#bytes += data.length;
  }

  /** Blocks until all appended records are on disk. */
  sync(): void {
    fs.fdatasyncSync(this.#fd);
  }

  /** Does the same without blocking. Must not overlap with `replace`. */
  async syncInBackground(): Promise<void> {
    await promisify(fs.fdatasync)(this.#fd);
  }

  /**
   * Replaces all records, in pieces that let the process go on. Records that are appended meanwhile
   * follow the new ones.
   */
  async replace(records: AsyncIterable<Uint8Array>): Promise<void> {
    const start = this.#bytes;
    const file = startLog(this.#path, this.#head);
    try {
      for await (const record of records) {
        file.add(encodeFrame(record));
        if (file.isFull) await file.flush();
      }
      const copied = this.#bytes;
      file.add(this.#readFrom(start));
      await file.flush();
      if (this.#isClosed) throw new Error('the log has been closed');
      file.add(this.#readFrom(copied));
      this.#commit(file);
    } catch (error) {
      file.close();
      throw error;
    }
    fs.closeSync(this.#fd);
    this.#fd = file.fd;
    this.#bytes = file.bytes;
  }

  close(): void {
    this.#isClosed = true;
    fs.closeSync(this.#fd);
  }

  /** Windows cannot replace a file that is open. */
  #commit(file: PieceWriter): void {
    if (process.platform !== 'win32') return commitLog(file, this.#path);
    fs.closeSync(this.#fd);
    this.#fd = -1; // If the next `open` fails, no write may reach another file with this number.
    try {
      commitLog(file, this.#path);
    } finally {
      this.#fd = retryWhileBusy(() => fs.openSync(this.#path, 'r+'));
    }
  }

  #readFrom(position: number): Uint8Array {
    const data = new Uint8Array(this.#bytes - position);
    fs.readSync(this.#fd, data, 0, data.length, position);
    return data;
  }

  /** Removes an incomplete record, which would make all later ones unreadable. */
  #truncate(): void {
    try {
      fs.ftruncateSync(this.#fd, this.#bytes);
    } catch {
      // The caller throws the error of the write.
    }
  }
}

/** Starts a log beside the one at the path. */
function startLog(path: string, head: LogHead): PieceWriter {
  const file = new PieceWriter(`${path}.new`);
  file.add(logLine(head.version));
  file.add(encodeFrame(head.owner));
  return file;
}

/** Puts the started log in place. */
function commitLog(file: PieceWriter, path: string): void {
  file.flushNow();
  renameFile(`${path}.new`, path);
  syncFolder(dirname(path));
}

/**
 * Saves the unreadable end of a log in a file of its own. Keeps only the newest such files, because
 * every kill can leave an incomplete record.
 */
export function saveDamagedLog(
  folder: string,
  damaged: Uint8Array,
): { readonly file: string; readonly deleted: readonly string[] } {
  const numbers = fs
    .readdirSync(folder)
    .map((name) => Number(/^log\.damaged-([0-9]{1,9})$/.exec(name)?.[1] ?? 0))
    .filter((number) => number > 0)
    .sort((a, b) => a - b);
  const fileOf = (number: number): string => join(folder, `log.damaged-${number}`);
  const file = fileOf((numbers.at(-1) ?? 0) + 1);
  createFile(file, damaged);
  const deleted = numbers.slice(0, -DAMAGED_MAX + 1).map(fileOf);
  for (const path of deleted) fs.rmSync(path);
  return { file, deleted };
}

/** Enough to recognize a failing disk. */
const DAMAGED_MAX = 10;
