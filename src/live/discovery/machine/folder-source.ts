/** The folder of a cluster as a source: it reports the processes that have a file there. */
import { EAGER_READS, localWaitMs } from '../../../cluster/discovery/poller.ts';
import type { Source } from '../../../cluster/discovery/source.ts';
import type { ListedProcess, Report } from '../../../membership/discovery/report.ts';
import type { LiveHost } from '../../advertised-address.ts';
import { unusableError } from './cluster-folder.ts';
import type { ProcessEntry, ProcessFiles } from './process-files.ts';

interface FolderOptions {
  readonly firstWaitMs: number;
  readonly warn: (text: string) => void;
  /** Writes this process's files if they are missing. */
  readonly enter: () => void;
  readonly checkAlike: () => Promise<void>;
  /** Called if a listed process isn't a member. */
  readonly onStrangers: () => void;
}

export class FolderSource implements Source {
  readonly name: string;
  readonly firstWaitMs: number;
  readonly isCheap = true;
  readonly #host: LiveHost;
  readonly #files: ProcessFiles;
  readonly #options: FolderOptions;
  /** Ids of the processes that were listed when this instance started. */
  readonly #earlier: ReadonlySet<string>;
  /** True until the first read if nobody else was listed. Later arrivals wait for this process. */
  #wasFirst: boolean;
  #last: Report | undefined;
  /** What the last read has seen, and the reads since that changed. */
  #same = { key: '', reads: 0 };
  /** The same for the listed processes that aren't members. */
  #strangers = { key: '', reads: 0 };
  #readsUntilFullProbe = 0;

  constructor(host: LiveHost, path: string, files: ProcessFiles, options: FolderOptions) {
    this.name = path;
    this.firstWaitMs = options.firstWaitMs;
    this.#host = host;
    this.#files = files;
    this.#options = options;
    this.#earlier = new Set(files.list().map(({ id }) => id));
    this.#wasFirst = options.firstWaitMs === 0 && this.#others().length === 0;
  }

  async read(report: (report: Report) => void): Promise<void> {
    if (this.#host.isStopped) return;
    try {
      if (this.#isCalm()) return report(this.#last!);
      this.#options.enter();
      const running = await this.#probeStrangers();
      if (this.#host.isStopped) return;
      report((this.#last = this.#reportOf(running)));
      await this.#options.checkAlike();
    } catch (error) {
      this.#same.reads = 0;
      this.#options.warn(unusableError(this.name, error).message);
      if (this.#last === undefined) report(this.#withGap({ addresses: [], entries: [] }));
    }
  }

  waitMs(): number {
    return this.#host.isStopped ? 0 : localWaitMs(this.#host, this.#same.reads);
  }

  /** True if all listed processes are members, and neither they nor the folder have changed. */
  #isCalm(): boolean {
    const { address, protocol } = this.#host;
    const key = `${address} ${protocol.live} ${this.#files.names().join()}`;
    const isWhole = this.#strangers.key === '' && protocol.missing.length === 0;
    if (key !== this.#same.key || !isWhole) this.#same = { key, reads: 0 };
    const reads = ++this.#same.reads;
    return reads > EAGER_READS && reads % CALM_READS !== 0;
  }

  /** Deletes the files of ended processes. Returns the ids of those that aren't members. */
  async #probeStrangers(): Promise<ReadonlySet<string>> {
    const { address: own, protocol } = this.#host;
    const members = new Set([own]);
    for (const { address } of protocol.allMembers(true)) members.add(address);
    const strangers = oldestFirst(
      this.#files.list().filter(({ address }) => !members.has(address)),
    );
    const ids = strangers.map(({ id }) => id);
    if (ids.join() !== this.#strangers.key) this.#strangers = { key: ids.join(), reads: 0 };
    const reads = this.#strangers.reads++;
    this.#readsUntilFullProbe--;
    if (strangers.length > 0 && (reads < EAGER_READS || reads % EAGER_READS === 0)) {
      const isFull = strangers.length <= FEW || this.#readsUntilFullProbe <= 0;
      if (isFull) this.#readsUntilFullProbe = EAGER_READS;
      await this.#files.removeEnded(isFull ? strangers : strangers.slice(0, OLDEST_PROBED));
      if (!this.#host.isStopped) this.#options.onStrangers();
    }
    return new Set(ids);
  }

  #reportOf(running: ReadonlySet<string>): Report {
    const files = this.#files;
    const alike = files.list().filter((entry) => !files.isUnlike(entry));
    if (alike.some((entry) => files.isOfOtherBoot(entry))) {
      this.#options.warn(
        `another machine uses ${this.name}, and its processes form a separate cluster: ` +
          'set HEARSAY_JOIN and HEARSAY_SECRET to merge them, or HEARSAY_HOME to a local folder',
      );
    }
    const entries = alike
      .filter((entry) => !files.isOfOtherBoot(entry) && entry.isGuest === undefined)
      .map((entry): ListedProcess => {
        const { id, address, nodeId } = entry;
        const pid = files.isInThisContainer(entry) ? entry.pid : undefined;
        const isEarlier = this.#earlier.has(id);
        return { id, address, nodeId, pid, accepts: running.has(id), isEarlier };
      });
    const others = this.#others().map(({ address }) => address);
    const isAlone = this.#wasFirst || others.length === 0;
    const hasLost = isAlone && !this.#host.protocol.progress.hasJoined && files.hasLostProcess();
    const report = { addresses: isAlone && !hasLost ? [] : others, entries, isLocal: true };
    this.#wasFirst = false;
    return hasLost ? this.#withGap(report) : report;
  }

  /** The folder may lack a running process, which writes its file again within a second. */
  #withGap(report: Report): Report {
    return { ...report, gaps: [{ name: this.name, lookup: 'absent' }] };
  }

  #others(): ProcessEntry[] {
    const files = this.#files;
    const isOther = (entry: ProcessEntry): boolean =>
      entry.address !== this.#host.address && !files.isOfOtherBoot(entry);
    return oldestFirst(files.list().filter((entry) => isOther(entry) && files.isReachable(entry)));
  }
}

/** Guests come last, because they may end at any moment. */
function oldestFirst(entries: ProcessEntry[]): ProcessEntry[] {
  const rank = ({ isGuest }: ProcessEntry): number => Number(isGuest ?? false);
  return entries.sort((a, b) => rank(a) - rank(b) || a.writtenMs - b.writtenMs);
}

/** A calm folder is read in full this rarely, because its names don't show a changed mode. */
const CALM_READS = 20;
/** Of more strangers, most reads probe only the oldest, because a crowd would keep itself busy. */
const FEW = 8;
const OLDEST_PROBED = 3;
