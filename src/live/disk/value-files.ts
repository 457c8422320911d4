/**
 * Large values on disk. Each has its own file, named by the hash of the value.
 *
 * A file is written under a temporary name and then renamed, so a file with a final name is
 * complete. If its content does not match the hash, the disk has failed and the file is renamed.
 */
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { contentOf } from '../../features/state/entries/content.ts';
import { type Content, ByteWriter } from '../../core/index.ts';
import { nodeCrypto } from '../net/system-random.ts';
import { renameFile, syncFolder, writeFully } from './disk.ts';

export class ValueFiles {
  readonly #folder: string;
  /** Disk space of each file, by hash. */
  readonly #sizes = new Map<string, number>();
  #bytes = 0;
  #tempCount = 0;

  /** Reads the names in the folder, if it exists. Throws system errors. */
  constructor(folder: string) {
    this.#folder = folder;
    for (const name of this.#names()) {
      if (/^[0-9a-f]{64}$/.test(name)) this.#noteSize(name, fs.statSync(join(folder, name)).size);
      else if (name.endsWith(TEMP_SUFFIX)) fs.rmSync(join(folder, name));
    }
  }

  get count(): number {
    return this.#sizes.size;
  }

  /** Approximate disk space of all files. */
  get bytes(): number {
    return this.#bytes;
  }

  has(hash: string): boolean {
    return this.#sizes.has(hash);
  }

  /** Returns undefined if the file is missing or damaged. Renames a damaged file. */
  read(hash: string): Content | undefined {
    if (!this.has(hash)) return undefined;
    const path = join(this.#folder, hash);
    const content = contentOf(fs.readFileSync(path), nodeCrypto);
    if (content.reference.hash === hash) return content;
    this.#setAside(hash);
    return undefined;
  }

  /** Writes a value without blocking the process. Rejects with system errors. */
  async write(content: Content): Promise<void> {
    if (this.has(content.reference.hash)) return;
    const temp = this.#writeTemp(content);
    try {
      await promisify(fs.fsync)(temp.fd);
      this.#commitTemp(temp);
    } finally {
      this.#closeTemp(temp);
    }
  }

  /** Blocks until the value is on disk. Throws system errors. */
  writeNow(content: Content): void {
    if (this.has(content.reference.hash)) return;
    const temp = this.#writeTemp(content);
    try {
      fs.fsyncSync(temp.fd);
      this.#commitTemp(temp);
    } finally {
      this.#closeTemp(temp);
    }
  }

  /** Deletes all other files. If that fails, the next call tries again. */
  keepOnly(hashes: ReadonlySet<string>): void {
    for (const [hash, size] of this.#sizes) {
      if (hashes.has(hash) || !remove(join(this.#folder, hash))) continue;
      this.#sizes.delete(hash);
      this.#bytes -= size;
    }
  }

  #writeTemp({ chunks, reference }: Content): TempFile {
    if (!fs.existsSync(this.#folder)) {
      fs.mkdirSync(this.#folder, { mode: 0o700 });
      syncFolder(dirname(this.#folder));
    }
    const path = join(this.#folder, `${reference.hash}-${++this.#tempCount}${TEMP_SUFFIX}`);
    const temp = { path, fd: fs.openSync(path, 'w', 0o600), reference };
    try {
      let position = 0;
      for (const chunk of chunks) {
        writeFully(temp.fd, chunk, position);
        position += chunk.length;
      }
      return temp;
    } catch (error) {
      this.#closeTemp(temp);
      throw error;
    }
  }

  #commitTemp({ path, reference }: TempFile): void {
    renameFile(path, join(this.#folder, reference.hash));
    syncFolder(this.#folder);
    this.#noteSize(reference.hash, reference.length);
  }

  /** Also deletes the temporary file if the write has failed. */
  #closeTemp({ fd, path, reference }: TempFile): void {
    fs.closeSync(fd);
    if (!this.has(reference.hash)) remove(path);
  }

  #setAside(hash: string): void {
    this.#bytes -= this.#sizes.get(hash) ?? 0;
    this.#sizes.delete(hash);
    const damagedFiles = this.#names().filter((name) => name.endsWith(DAMAGED_SUFFIX));
    for (const name of damagedFiles.slice(DAMAGED_MAX - 1)) fs.rmSync(join(this.#folder, name));
    renameFile(join(this.#folder, hash), join(this.#folder, `${hash}${DAMAGED_SUFFIX}`));
  }

  #names(): string[] {
    return fs.existsSync(this.#folder) ? fs.readdirSync(this.#folder) : [];
  }

  #noteSize(hash: string, length: number): void {
    const size = Math.ceil(length / BLOCK_BYTES) * BLOCK_BYTES;
    this.#bytes += size - (this.#sizes.get(hash) ?? 0);
    this.#sizes.set(hash, size);
  }
}

/** Returns a record that refers to a value file. */
export function encodeValueName({ reference }: Content): Uint8Array {
  const to = new ByteWriter(1 + reference.hash.length);
  to.u8(VALUE_NAME);
  to.bytes(Buffer.from(reference.hash, 'hex'));
  return to.copy();
}

export function valueHashesOf(records: readonly Uint8Array[]): ReadonlySet<string> {
  return new Set(records.flatMap((record) => valueHashOf(record) ?? []));
}

/** Returns undefined for a record of the protocol. */
export function valueHashOf(record: Uint8Array): string | undefined {
  return record[0] === VALUE_NAME ? Buffer.from(record.subarray(1)).toString('hex') : undefined;
}

interface TempFile {
  readonly path: string;
  readonly fd: number;
  readonly reference: Content['reference'];
}

/** Returns false if the file cannot be deleted. */
function remove(path: string): boolean {
  try {
    fs.rmSync(path, { force: true });
    return true;
  } catch {
    return false;
  }
}

/** First byte of a record that refers to a value file. Records of the protocol use 0 to 31. */
const VALUE_NAME = 255;
const TEMP_SUFFIX = '.new';
const DAMAGED_SUFFIX = '.damaged';
/** Enough to recognize a failing disk. */
const DAMAGED_MAX = 10;
/** Minimum disk space of a file on common file systems. */
const BLOCK_BYTES = 4096;
