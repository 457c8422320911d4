/**
 * A node's data directory: a log, files with large values, an id, and a lock against a second use.
 *
 * - A large value is written to its own file before the log refers to it. Later records wait for
 *   this file.
 * - When the log has grown, a snapshot of the protocol replaces it, while the node goes on. Then
 *   unused value files are deleted.
 * - Durable records are on disk when `append` returns. This blocks the process, but they are rare.
 *   Other records are written within {@link FLUSH_MS}.
 * - If a write fails or the disk does not answer, other records are dropped. The directory reports
 *   this once, and tries to write a new snapshot from time to time.
 * - If a durable record cannot be written, `append` throws.
 */
import { join, resolve } from 'node:path';
import { type Content, HearsayError, isContent, type LogRecord } from '../../core/index.ts';
import type { Disk } from '../../features/kit/copy-record.ts';
import { isSignedRecord } from '../../features/state/wire/saved-entries.ts';
import { damagedLogText, lostValueText, takenError, unusableError } from './data-dir-errors.ts';
import { checkOwner } from './data-dir-owner.ts';
import { ensureDiskId } from './disk-id.ts';
import { makeFolder } from './disk.ts';
import { LockSocket } from './lock-socket.ts';
import { LogFile, readLog, saveDamagedLog, writeLogVersion } from './log-file.ts';
import { encodeFrame, SIGNED_VERSION, UNSIGNED_VERSION } from './log-frames.ts';
import { encodeValueName, ValueFiles, valueHashesOf, valueHashOf } from './value-files.ts';
import { StallTimer } from './stall-timer.ts';

export interface DataDirOptions {
  readonly path: string;
  /** Cluster and name of the owner. The directory of another node is rejected. */
  readonly cluster: string;
  readonly name: string;
  /** True if the node signs its records. Default: false. */
  readonly hasIdentity?: boolean;
  /** Called with a description when damaged data was moved to another file. */
  readonly onDamage: (text: string) => void;
  /** Called when writing starts to fail, and when it works again. */
  readonly onBlocked: (blocked: boolean, why: string) => void;
}

interface Wait {
  /** Number of pending records before it. */
  before: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

export class DataDir {
  /** Absolute path. */
  readonly path: string;
  readonly disk: Disk;
  readonly #options: DataDirOptions;
  readonly #lock: LockSocket;
  readonly #log: LogFile;
  readonly #values: ValueFiles;
  #records: readonly LogRecord[];
  /** Encoded records and large values that are not written yet, in order. */
  #pending: LogRecord[] = [];
  #pendingBytes = 0;
  /** Current write of a large value or of a snapshot. */
  #task: Promise<void> | undefined;
  /** Fires if the task makes no progress. */
  #stallTimer: StallTimer | undefined;
  /** Calls of `sync` and of `written`. */
  #syncs: Wait[] = [];
  readonly #writes: Wait[] = [];
  #written: Promise<void> | undefined;
  #isClosed = false;
  #isBlocked = false;
  /** Number of failed writes. */
  #failures = 0;
  /** Size of the log, and of its values, after the last compaction. */
  #compactedLogBytes = 0;
  #compactedValueBytes = 0;
  /** Values that the log names since the compaction began. */
  #namedValues = new Set<string>();
  #snapshot: (() => Iterable<LogRecord>) | undefined;
  #timer: NodeJS.Timeout | undefined;

  /**
   * Creates the directory if it is missing, locks it and reads the log.
   *
   * @throws HearsayError DATA_DIR_TAKEN, DATA_DIR_FOREIGN or DATA_DIR_UNUSABLE
   */
  static async open(options: DataDirOptions): Promise<DataDir> {
    const path = resolve(options.path);
    try {
      makeFolder(path);
      const lock = await LockSocket.acquire(path);
      if (lock === undefined) throw takenError(path);
      try {
        return new DataDir(options, path, lock);
      } catch (error) {
        await lock.release();
        throw error;
      }
    } catch (error) {
      throw error instanceof HearsayError ? error : unusableError(path, error);
    }
  }

  private constructor(options: DataDirOptions, path: string, lock: LockSocket) {
    this.path = path;
    this.#options = options;
    this.#lock = lock;
    const { cluster, name } = options;
    const owner = new TextEncoder().encode(JSON.stringify({ cluster, name }));
    const file = join(path, 'log');
    const contents = readLog(file);
    if (contents !== undefined) checkOwner(path, contents, options);
    this.disk = { id: ensureDiskId(path, contents === undefined), name, path };
    const records = contents?.records ?? [];
    if (contents !== undefined && contents.damaged.length > 0) {
      const saved = saveDamagedLog(path, contents.damaged);
      options.onDamage(damagedLogText(path, contents, saved));
    }
    const isSigned = options.hasIdentity === true || records.some(isSignedRecord);
    const version = isSigned ? SIGNED_VERSION : UNSIGNED_VERSION;
    if (contents?.owner === undefined) this.#log = LogFile.create(file, { version, owner });
    else {
      if (contents.version !== version) writeLogVersion(file, version);
      this.#log = LogFile.continue(file, { version, owner }, contents.end);
    }
    this.#values = new ValueFiles(join(path, 'values'));
    this.#records = this.#readValues(records);
    // A kill can leave unused values. If the log is damaged, lost records may refer to them.
    if ((contents?.damaged.length ?? 0) === 0) this.#values.keepOnly(valueHashesOf(records));
  }

  /** Records of earlier instances, oldest first. Empty after {@link setSnapshotSource}. */
  get records(): readonly LogRecord[] {
    return this.#records;
  }

  get info() {
    const { bytes: valueBytes, count: values } = this.#values;
    const { path } = this;
    return { path, logBytes: this.#log.bytes, values, valueBytes, blocked: this.#isBlocked };
  }

  /** Sets the function that returns the records for a compaction. */
  setSnapshotSource(snapshot: () => Iterable<LogRecord>): void {
    this.#snapshot = snapshot;
    this.#records = []; // Their value files may be deleted from now on.
  }

  /** @throws HearsayError DATA_DIR_UNUSABLE if a durable record cannot be written */
  append(record: LogRecord, durable: boolean): void {
    if (durable || !this.#isBlocked) this.#addPending(record);
    if (durable) this.#flushNow();
    this.#timer ??= setTimeout(() => this.#flush(), this.#isBlocked ? RETRY_MS : FLUSH_MS).unref();
  }

  /** Resolves when all records so far are on disk. Rejects with DATA_DIR_UNUSABLE. */
  async sync(): Promise<void> {
    return this.#wait(this.#syncs);
  }

  /** The same once they are in the file, where a kill can't reach them. A loop shares one write. */
  written(): Promise<void> {
    return (this.#written ??= Promise.resolve().then(async () => {
      this.#written = undefined;
      return this.#wait(this.#writes);
    }));
  }

  /** Writes the pending records, unless the disk does not answer, and releases the lock. */
  async close(): Promise<void> {
    this.#flush();
    const timeout = new Promise((resolve) => {
      void new StallTimer(STALL_MS, () => resolve('timeout'));
    });
    while (this.#task !== undefined) {
      if ((await Promise.race([this.#task, timeout])) === 'timeout') break;
    }
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#stallTimer?.cancel();
    this.#log.close();
    await this.#lock.release();
  }

  async #wait(waits: Wait[]): Promise<void> {
    if (this.#isBlocked || this.#isClosed) {
      throw unusableError(this.path, new Error('it is not accepting writes'));
    }
    return new Promise((resolve, reject) => {
      waits.push({ before: this.#pending.length, resolve, reject });
      this.#flush();
    });
  }

  #addPending(record: LogRecord): void {
    const item = isContent(record) ? record : encodeFrame(record);
    this.#pending.push(item);
    if (!isContent(item)) this.#pendingBytes += item.length;
    if (this.#pendingBytes > PENDING_BYTES_MAX && this.#task !== undefined) {
      this.#handleWriteError(new Error(`${PENDING_BYTES_MAX / 2 ** 20} MB of writes are pending`));
    }
  }

  /** Blocks until all pending records are on disk. */
  #flushNow(): void {
    try {
      for (const item of this.#pending) if (isContent(item)) this.#values.writeNow(item);
      this.#writePending();
      this.#log.sync();
    } catch (error) {
      this.#handleWriteError(error);
      throw unusableError(this.path, error);
    }
  }

  #flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#isClosed) return;
    try {
      const value = this.#writePending();
      if (this.#task !== undefined) return; // Calls #flush again at its end.
      if (value === undefined && this.#needsCompaction)
        this.#startTask(async () => this.#compact());
      else if (this.#syncs[0]?.before === 0) this.#startTask(async () => this.#syncLog());
      else if (value !== undefined) this.#startTask(async () => this.#values.write(value));
    } catch (error) {
      this.#handleWriteError(error);
    }
  }

  /** Serves all waiting calls of `sync` with one request to the disk. */
  async #syncLog(): Promise<void> {
    const served = new Set(this.#syncs.filter(({ before }) => before === 0));
    await this.#log.syncInBackground();
    this.#syncs = this.#syncs.filter((sync) => !served.has(sync));
    for (const { resolve } of served) resolve();
  }

  /** Writes pending records up to the first value without a file, and returns that value. */
  #writePending(): Content | undefined {
    const isMissing = (item: LogRecord): boolean =>
      isContent(item) && !this.#values.has(item.reference.hash);
    const end = this.#pending.findIndex(isMissing);
    const written = end < 0 ? this.#pending : this.#pending.slice(0, end);
    if (written.length > 0) this.#log.append(written.map((item) => this.#encodePending(item)));
    for (const wait of [...this.#syncs, ...this.#writes])
      wait.before = Math.max(0, wait.before - written.length);
    while (this.#writes[0]?.before === 0) this.#writes.shift()!.resolve();
    this.#pending = end < 0 ? [] : this.#pending.slice(end);
    if (end < 0) this.#pendingBytes = 0;
    const [next] = this.#pending;
    return next && isContent(next) ? next : undefined;
  }

  #encodePending(item: LogRecord): Uint8Array {
    if (!isContent(item)) return item;
    this.#namedValues.add(item.reference.hash);
    return encodeFrame(encodeValueName(item));
  }

  /** Runs a long write without blocking the process. One runs at a time. */
  #startTask(task: () => Promise<void>): void {
    const run = async (): Promise<void> => {
      const stalled = new Error(`the disk has not responded for ${STALL_MS / 1000} s`);
      this.#stallTimer = new StallTimer(STALL_MS, () => this.#handleWriteError(stalled));
      try {
        await task();
        this.#endTask();
        this.#flush();
      } catch (error) {
        this.#endTask();
        this.#handleWriteError(error);
      }
    };
    this.#task = run();
  }

  #endTask(): void {
    this.#stallTimer?.cancel();
    this.#task = undefined;
  }

  get #needsCompaction(): boolean {
    const { bytes } = this.#values;
    return (
      this.#snapshot !== undefined &&
      (this.#isBlocked ||
        this.#log.bytes > Math.max(BYTES_MIN, this.#compactedLogBytes * GROWTH) ||
        bytes > VALUE_BYTES_MIN + this.#compactedValueBytes * VALUE_GROWTH)
    );
  }

  /** Replaces the log by a snapshot. Records that are saved meanwhile follow it. */
  async #compact(): Promise<void> {
    const failures = this.#failures;
    this.#namedValues = new Set();
    await this.#log.replace(this.#snapshotRecords());
    this.#values.keepOnly(this.#namedValues);
    this.#compactedLogBytes = this.#log.bytes;
    this.#compactedValueBytes = this.#values.bytes;
    if (this.#failures > failures) return; // Records were dropped meanwhile.
    if (this.#isBlocked) this.#options.onBlocked(false, '');
    this.#isBlocked = false;
  }

  /** Writes the values of the snapshot before the records that refer to them. */
  async *#snapshotRecords(): AsyncGenerator<Uint8Array> {
    const named = new Set<string>();
    for (const item of this.#snapshot?.() ?? []) {
      this.#stallTimer?.refresh();
      if (!isContent(item)) yield item;
      else if (!named.has(item.reference.hash)) {
        named.add(item.reference.hash);
        this.#namedValues.add(item.reference.hash);
        await this.#values.write(item);
        yield encodeValueName(item);
      }
    }
  }

  #handleWriteError(error: unknown): void {
    this.#pending = [];
    this.#pendingBytes = 0;
    this.#failures++;
    for (const { reject } of [...this.#syncs.splice(0), ...this.#writes.splice(0)])
      reject(unusableError(this.path, error));
    if (!this.#isBlocked) this.#options.onBlocked(true, unusableError(this.path, error).message);
    this.#isBlocked = true;
    this.#timer ??= setTimeout(() => this.#flush(), RETRY_MS).unref();
  }

  /**
   * Replaces the last reference to each value by the value, in place, because a later record can
   * cancel it. Reports missing and damaged values.
   */
  #readValues(records: readonly Uint8Array[]): LogRecord[] {
    const read: LogRecord[] = [];
    const hashes = records.map(valueHashOf);
    const lastIndex = new Map(hashes.map((hash, index) => [hash, index]));
    for (const [index, hash] of hashes.entries()) {
      if (hash === undefined) read.push(records[index]!);
      if (hash === undefined || lastIndex.get(hash) !== index) continue;
      const isThere = this.#values.has(hash);
      const content = this.#values.read(hash);
      if (content !== undefined) read.push(content);
      else this.#options.onDamage(lostValueText(this.path, hash, isThere));
    }
    return read;
  }
}

/** Time without progress after which the disk counts as failed. */
const STALL_MS = 10_000;
/** Maximum size of the records that wait for a slow disk. */
const PENDING_BYTES_MAX = 64 * 2 ** 20;
/** A crash can lose the records of this time, except for durable ones. */
const FLUSH_MS = 1000;
/** Interval of attempts to write to a disk that is full or fails. */
const RETRY_MS = 10_000;
/** The log is compacted if it exceeds this size and four times its size after the last time. */
const BYTES_MIN = 64 * 1024;
const GROWTH = 4;
/** The same for values. Leaves room for a value of the default maximum size. */
const VALUE_BYTES_MIN = 16 * 1024 * 1024;
const VALUE_GROWTH = 2;
