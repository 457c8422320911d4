/**
 * The processes in the folder of a cluster. Methods throw system errors.
 *
 * Each has a file with its address, and a Unix socket that accepts connections exactly as long as
 * it runs. Process IDs and ports cannot show that, because they are used again, and mean something
 * else in each container. Linux also lists a socket whose file was deleted. So a process knows
 * there whether the folder has lost a process that still runs.
 */
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { createServer, isIP } from 'node:net';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { ipOf, isLoopback, type Address } from '../../../core/index.ts';
import { exists } from '../../disk/access.ts';
import { renameFile, retryWhileBusy } from '../../disk/disk.ts';
import { isListening, listenAt, removeSocket } from '../../disk/local-socket.ts';
import { boundIn } from '../../disk/short-path.ts';

export interface ProcessEntry {
  readonly id: string;
  readonly address: Address;
  readonly pid: number;
  /** Changes with each boot, and differs between machines. Empty except on Linux. */
  readonly boot: string;
  /** Network namespace. Empty except on Linux. */
  readonly network: string;
  /** True if `node --permission` hides `boot` and `network` from the process. */
  readonly isConfined?: boolean | undefined;
  /** Only of a process that uses the referee of this folder, or refuses all locks. */
  readonly nodeId?: string | undefined;
  readonly isGuest?: true | undefined;
  /** Modification time of its file, by the wall clock. */
  readonly writtenMs: number;
}

export type OwnFacts = Pick<ProcessEntry, 'nodeId' | 'isGuest'>;

/** Files of this process. */
export interface OwnFiles {
  readonly address: Address;
  exist(): boolean;
  remove(): void;
}

export class ProcessFiles {
  /** True if {@link hasLostProcess} can know the answer. */
  readonly seesLostProcesses = exists(SOCKET_TABLE) === true;
  readonly #folder: string;
  readonly isConfined =
    process.platform === 'linux' && KERNEL_FILES.some((path) => exists(path) === undefined);
  readonly boot = this.#orEmpty(() => fs.readFileSync(BOOT_ID, 'utf8').trim());
  readonly #network = this.#orEmpty(() => fs.readlinkSync(NETWORK_ID));
  /** A file never changes, so it is read once. */
  #entries = new Map<string, ProcessEntry | undefined>();
  /** Names in the folder when no process was lost. */
  #completeNames: string | undefined;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Adds this process. The socket comes first, because others delete a file without one. */
  add(address: Address, facts: OwnFacts = {}): OwnFiles {
    const id = randomBytes(6).toString('hex');
    const [draft, file, socket] = [this.#path(id, 'new'), this.#path(id, 'json'), this.#socket(id)];
    const { boot, isConfined } = this;
    const entry = { address, pid: process.pid, boot, network: this.#network, isConfined, ...facts };
    const server = createServer((connection) => connection.destroy()).unref();
    let removeOwnSocket: (() => void) | undefined;
    const remove = (): void => {
      removeOwnSocket?.();
      server.close();
      this.#remove(id);
    };
    try {
      fs.writeFileSync(draft, JSON.stringify(entry), { mode: 0o600 });
      server.on('error', () => {});
      removeOwnSocket = listenAt(server, socket);
      if (!server.listening) throw new Error('it does not support Unix sockets');
      renameFile(draft, file);
    } catch (error) {
      remove();
      throw error;
    }
    return { address, exist: () => [file, socket].every((path) => fs.existsSync(path)), remove };
  }

  /** The names in the folder. Each start and each orderly end of a process changes them. */
  names(): string[] {
    try {
      return fs.readdirSync(this.#folder);
    } catch (error) {
      if (fs.existsSync(this.#folder) && (error as NodeJS.ErrnoException).code !== 'ENOENT')
        throw error;
      return [];
    }
  }

  /** Reads the folder. Ended processes are listed until {@link removeEnded} finds them. */
  list(): ProcessEntry[] {
    const ids = this.names().flatMap((name) => ENTRY_NAME.exec(name)?.[1] ?? []);
    this.#entries = new Map(ids.map((id) => [id, this.#entries.get(id) ?? this.#read(id)]));
    return [...this.#entries.values()].filter((entry) => entry !== undefined);
  }

  /** True if a process of another machine, or of an earlier boot, wrote the entry. */
  isOfOtherBoot({ boot }: ProcessEntry): boolean {
    return boot !== this.boot;
  }

  /** True if only one of the two processes is confined. They then use different referees. */
  isUnlike({ isConfined = false }: ProcessEntry): boolean {
    return isConfined !== this.isConfined;
  }

  async findRunningUnlike(): Promise<ProcessEntry | undefined> {
    for (const entry of this.list())
      if (this.isUnlike(entry) && (await isListening(this.#socket(entry.id)))) return entry;
    return undefined;
  }

  isInThisContainer({ network }: ProcessEntry): boolean {
    return network === this.#network;
  }

  /** False for a loopback address in another container. */
  isReachable(entry: ProcessEntry): boolean {
    return this.isInThisContainer(entry) || !isLoopback(ipOf(entry.address));
  }

  /** Deletes the files of those of these processes that have ended. */
  async removeEnded(entries: readonly ProcessEntry[]): Promise<void> {
    const bootMs = Date.now() - uptime() * 1000;
    const hasEnded = async (entry: ProcessEntry): Promise<boolean> =>
      // A socket of another machine refuses, too.
      this.isOfOtherBoot(entry) && entry.isConfined !== true
        ? this.#writtenMs(entry.id) < bootMs
        : !(await isListening(this.#socket(entry.id)));
    await Promise.all(
      entries.map(async (entry) => {
        if (await hasEnded(entry)) this.#remove(entry.id);
      }),
    );
  }

  /** True if a process of this network runs, but its file was deleted. */
  hasLostProcess(): boolean {
    if (!this.seesLostProcesses) return false;
    // The table can be long. A process that loses its file changes the names.
    const before = this.names().join();
    if (before === this.#completeNames) return false;
    const running = this.#listeningIds();
    const names = new Set(this.names());
    const missing = running.filter((id) => !names.has(`${id}.json`) && !names.has(`${id}.new`));
    // A process can end between the two readings.
    if (missing.length > 0 && this.#listeningIds().some((id) => missing.includes(id))) return true;
    this.#completeNames = before;
    return false;
  }

  #listeningIds(): string[] {
    const own = boundIn(this.#folder, listeningSockets());
    return own.flatMap((path) => /([0-9a-f]{12})\.sock$/.exec(path)?.[1] ?? []);
  }

  #orEmpty(read: () => string): string {
    try {
      return this.isConfined || process.platform !== 'linux' ? '' : read();
    } catch {
      return '';
    }
  }

  /** Deletes a damaged file, as a power failure leaves it. A running owner writes a new one. */
  #read(id: string): ProcessEntry | undefined {
    let text: string;
    try {
      text = retryWhileBusy(() => fs.readFileSync(this.#path(id, 'json'), 'utf8'));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw error;
    }
    const entry = parseEntry(text);
    if (entry === undefined) this.#remove(id);
    return entry && { ...entry, id, writtenMs: this.#writtenMs(id) };
  }

  #writtenMs(id: string): number {
    return fs.statSync(this.#path(id, 'json'), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  }

  #remove(id: string): void {
    try {
      for (const type of ['json', 'new']) fs.rmSync(this.#path(id, type), { force: true });
      removeSocket(this.#socket(id));
    } catch {
      // The folder has become read-only. The next process that starts reports it.
    }
  }

  #path(id: string, type: string): string {
    return join(this.#folder, `${id}.${type}`);
  }

  #socket(id: string): string {
    return this.#path(id, 'sock');
  }
}

/** Returns the running processes in a folder. */
export async function runningIn(folder: string): Promise<ProcessEntry[]> {
  const files = new ProcessFiles(folder);
  await files.removeEnded(files.list());
  return files.list().filter((entry) => !files.isOfOtherBoot(entry));
}

/** Returns the paths of the listening Unix sockets of all users. Empty except on Linux. */
export function listeningSockets(): string[] {
  if (!exists(SOCKET_TABLE)) return [];
  const lines = fs.readFileSync(SOCKET_TABLE, 'utf8').split('\n');
  const listening = lines.filter((line) => line.includes(LISTENING_FLAGS) && line.includes(' /'));
  return listening.map((line) => line.slice(line.indexOf(' /') + 1));
}

function parseEntry(text: string): Omit<ProcessEntry, 'id' | 'writtenMs'> | undefined {
  try {
    return entrySchema.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
}

const entrySchema = z.object({
  address: z.string().refine((text) => isIP(ipOf(text)) !== 0),
  pid: z.number(),
  boot: z.string(),
  network: z.string(),
  isConfined: z.boolean().optional(),
  nodeId: z.string().optional(),
  isGuest: z.literal(true).optional(),
});
const ENTRY_NAME = /^([0-9a-f]{12})\.json$/;
/** All Unix sockets of this network namespace, each with the path that it was bound to. */
const SOCKET_TABLE = '/proc/net/unix';
const LISTENING_FLAGS = ' 00010000 ';
const BOOT_ID = '/proc/sys/kernel/random/boot_id';
const NETWORK_ID = '/proc/self/ns/net';
/** They show on Linux that two processes share a machine. */
export const KERNEL_FILES = [BOOT_ID, NETWORK_ID];
