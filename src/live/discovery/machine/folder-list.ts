/** The folder of a cluster as the list of processes that locks need. */
import fs from 'node:fs';
import type { Address } from '../../../core/index.ts';
import type { ProcessList } from '../../../features/locks/contract/process-list.ts';
import { unusableError, type ClusterFolder } from './cluster-folder.ts';
import type { OwnFacts, OwnFiles, ProcessEntry, ProcessFiles } from './process-files.ts';

/**
 * A process writes its file and then reads all, so of two processes at least one sees the other.
 * If the folder may lack a running process, the list is empty, and nobody founds.
 */
export class FolderList implements ProcessList {
  readonly settleMs = 0;
  problem: string | undefined;
  readonly #folder: ClusterFolder;
  readonly #files: ProcessFiles;
  #own: OwnFiles | undefined;
  #enteredMs = 0;
  /** Time at which the own files were last seen. */
  #seenMs = -Infinity;
  /** Checks for which this process still counts as not listed, after it has lost its file. */
  #unlistedChecks = 0;
  #last: { readonly entries: readonly ProcessEntry[]; readonly atMs: number } | undefined;

  constructor(folder: ClusterFolder, files: ProcessFiles) {
    this.#folder = folder;
    this.#files = files;
  }

  get mayVote(): boolean {
    return this.listedForMs() > 0;
  }

  listedForMs(): number {
    if (this.#own === undefined || this.#unlistedChecks > 0) return 0;
    const nowMs = performance.now();
    if (nowMs - this.#seenMs < SEEN_MS) return Infinity;
    if (!this.#own.exist()) return 0;
    this.#seenMs = nowMs;
    return Infinity;
  }

  get isRefereed(): boolean | undefined {
    const entries = this.#recent();
    return this.problem ? undefined : entries.every(({ nodeId }) => nodeId !== undefined);
  }

  addresses(): readonly Address[] {
    return this.#read().map(({ address }) => address);
  }

  /** Only a new reading may say no, because the process may have started since the last one. */
  isRunning(nodeId: string): boolean | undefined {
    const isOwn = (entry: ProcessEntry): boolean => entry.nodeId === nodeId;
    if (this.#recent().some(isOwn) || this.#read().some(isOwn)) return true;
    return this.problem === undefined ? false : undefined;
  }

  /**
   * Writes the file of this process, unless it has one. Call it at intervals. Returns true if the
   * file was lost. Throws system errors.
   */
  enter(address: Address, facts?: OwnFacts): boolean {
    const before = this.#own;
    if (before?.address === address && before.exist()) {
      if (this.#unlistedChecks > 0) this.#unlistedChecks--;
      return false;
    }
    if (before !== undefined) this.#unlistedChecks = UNLISTED_CHECKS;
    this.#folder.noteApplication();
    // The old socket closes last, so that the system lists this process without a gap.
    this.#own = this.#files.add(address, facts);
    this.#enteredMs = performance.now();
    before?.remove();
    return before?.address === address;
  }

  /** @param afterMs time for which the files stay, unless the process ends */
  exit(afterMs = 0): void {
    const own = this.#own;
    if (afterMs === 0) own?.remove();
    else setTimeout(() => own?.remove(), afterMs).unref();
    this.#own = undefined;
    this.#unlistedChecks = 0;
  }

  /** Time for which the folder may still lack the processes of a deleted one. */
  newForMs(): number {
    if (this.#files.seesLostProcesses) return 0;
    const secret = fs.statSync(this.#folder.secretFile, { throwIfNoEntry: false });
    if (secret === undefined) return NEW_FOLDER_MS;
    const ageMs = Math.max(Date.now() - secret.mtimeMs, performance.now() - this.#enteredMs);
    return Math.max(0, NEW_FOLDER_MS - ageMs);
  }

  #recent(): readonly ProcessEntry[] {
    const last = this.#last;
    return last && performance.now() - last.atMs < SEEN_MS ? last.entries : this.#read();
  }

  #read(): readonly ProcessEntry[] {
    let entries: readonly ProcessEntry[] = [];
    try {
      const all = this.#files.list().filter((entry) => !this.#files.isOfOtherBoot(entry));
      const remote = all.find((entry) => !this.#files.isReachable(entry));
      this.problem = remote === undefined ? this.#gap() : this.#remoteText(remote.pid);
      if (this.problem === undefined) entries = all;
    } catch (error) {
      this.problem = unusableError(this.#folder.path, error).message;
    }
    this.#last = { entries, atMs: performance.now() };
    return entries;
  }

  /** Says why a running process may be missing in the folder. */
  #gap(): string | undefined {
    const { path } = this.#folder;
    if (this.#files.hasLostProcess()) {
      return `a running process's file is missing from ${path}: stop that process if it is hung`;
    }
    return this.newForMs() > 0
      ? `${path} was just created, and may not list every process yet: wait a moment`
      : undefined;
  }

  #remoteText(pid: number): string {
    return (
      `process ${pid} in another container shares ${this.#folder.path}, but not the network: ` +
      'set HEARSAY_JOIN and HEARSAY_SECRET in both, or give each its own `cluster`'
    );
  }
}

/** The locks ask at each message, and a look at the disk costs as much as a message. */
const SEEN_MS = 50;
/** A second, in which the locks ask twice, and so give up all that this process holds. */
const UNLISTED_CHECKS = 4;
/** Without the table of Linux: time for the processes of a deleted folder to notice that. */
const NEW_FOLDER_MS = 2000;
