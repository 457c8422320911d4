/** Finds the processes of one application and user on this machine, through a folder. */
import type { DiscoveryOptions } from '../../../cluster/options/join-cluster-options.ts';
import { HearsayError } from '../../../core/index.ts';
import { locksFeature } from '../../../features/locks/index.ts';
import { LEASE_MS } from '../../../features/locks/contract/limits.ts';
import type { NoProcessList, ProcessList } from '../../../features/locks/contract/process-list.ts';
import { isGuest } from '../../../membership/members/guest.ts';
import type { LiveHost } from '../../advertised-address.ts';
import { drawSecret } from '../../net/secret.ts';
import type { Source, SourceContext, SourceNode } from '../source.ts';
import { ClusterFolder, clusterNameOf, isApartSet, unusableError } from './cluster-folder.ts';
import type { KnownCluster } from './cluster-folder.ts';
import { fileReferee } from './file-referee.ts';
import { FolderList } from './folder-list.ts';
import { KERNEL_FILES, ProcessFiles, runningIn, type ProcessEntry } from './process-files.ts';
import { refuseSplit, warnOfSplits } from './splits.ts';
import { StrangerTurns } from './stranger-turns.ts';

export class MachineSource implements Source {
  readonly options: DiscoveryOptions;
  readonly place: string;
  readonly processes: ProcessList | NoProcessList;
  readonly suppliesSeeds = true;
  readonly #context: SourceContext;
  readonly #folder: ClusterFolder;
  readonly #files: ProcessFiles;
  readonly #list: FolderList;
  readonly #usesOwnSecret: boolean;
  /** A node that rejoins is never refused, because its cluster was there first. */
  #hasStarted = false;
  #isAmongAlike = false;
  /** Listed addresses without a member at the last check, and the checks since they changed. */
  #strangers = { key: '', checks: 0 };
  #turns = new StrangerTurns();
  /** What the last check has seen, and the checks since that changed. */
  #same = { key: '', checks: 0 };
  /** Ids of the processes that were listed when this instance started. */
  #earlier: ReadonlySet<string> = new Set();
  /** True until the first check if nobody else was listed. Later arrivals wait for this process. */
  #wasFirst = false;

  /**
   * @param locksRefusal why locks are refused although the folder is complete
   * @throws HearsayError FOLDER_UNUSABLE
   */
  constructor(context: SourceContext, locksRefusal: string | undefined) {
    const { application, given, variables } = context;
    this.#usesOwnSecret = given.secret === undefined && given.secretFile === undefined;
    const known: KnownCluster = {
      application,
      givenName: given.cluster,
      hasGivenSecret: !this.#usesOwnSecret,
      source: locksRefusal === undefined ? 'machine' : 'container',
      isApart: isApartSet(variables),
    };
    this.#context = context;
    this.#folder = new ClusterFolder(known, variables);
    this.#folder.create(() => [drawSecret()]);
    this.#files = new ProcessFiles(this.#folder.path);
    this.#list = new FolderList(this.#folder, this.#files);
    const secret = this.#usesOwnSecret && { secretFile: this.#folder.secretFile };
    const isRefereed = locksRefusal === undefined && given.referee === undefined;
    const referee = isRefereed && {
      referee: fileReferee(this.#folder.path, this.#files.boot, async () => this.#checkAlike()),
    };
    this.options = { cluster: clusterNameOf(known), bind: '127.0.0.1:0', ...secret, ...referee };
    const scope = given.cluster === undefined ? `for ${application.root}, ` : '';
    this.place = `on this machine (${scope}in ${this.#folder.path})`;
    this.processes = isRefereed ? this.#list : { refusal: locksRefusal ?? 'its referee decides' };
  }

  async prepare(): Promise<void> {
    if (!this.#hasStarted && !this.#context.isObserver)
      await refuseSplit(this.#folder, this.#context);
    this.#hasStarted = true;
  }

  follow(host: LiveHost, node: SourceNode): () => void {
    this.#enter(host, node);
    this.#earlier = new Set(this.#files.list().map(({ id }) => id));
    this.#strangers = { key: '', checks: 0 };
    this.#turns = new StrangerTurns();
    // The join waits for a new folder. A first lock that waited for it would warn of a fault.
    const waitMs = Math.min(this.#list.newForMs(), node.options.joinTimeoutMs / 2);
    const startMs = performance.now() + waitMs;
    this.#wasFirst = waitMs === 0 && this.#others(host).length === 0;
    let timer: NodeJS.Timeout | undefined;
    let hasJoined = false;
    const check = async (): Promise<void> => {
      if (host.isStopped) return;
      try {
        if (this.#isCalm(host)) host.protocol.confirmProcesses(host.now);
        else await this.#checkFolder(host, node);
      } catch (error) {
        this.#same.checks = 0;
        node.warn(unusableError(this.#folder.path, error).message);
      }
      if (host.isStopped) return;
      const waitedMs = performance.now() - startMs;
      if (waitedMs > ANSWER_MS_MAX && !hasJoined)
        startAlone(host, waitedMs < node.options.joinTimeoutMs - waitMs);
      const delayMs =
        this.#same.checks < EAGER_CHECKS ? CHECK_INTERVAL_MS : host.protocol.untilBeat(host.now);
      clearTimeout(timer);
      timer = setTimeout(() => void check(), Math.ceil(delayMs) + 1).unref();
    };
    host.on(({ type }) => {
      if (type === 'joined' || type === 'slept') hasJoined = type === 'joined';
      if (type === 'joined') this.#greetOthers(host);
      if (type === 'list-requested') setImmediate(() => void check());
      // The locks of a process pass on when its files are gone. The next check reports an error.
      if (type === 'member-suspected' || type === 'member-failed')
        runningIn(this.#folder.path).catch(() => {});
    });
    if (waitMs === 0) setImmediate(() => void check());
    else timer = setTimeout(() => void check(), waitMs);
    if (!this.#context.isObserver) warnOfSplits(this.#folder, this.#context.variables, node.warn);
    return () => {
      clearTimeout(timer);
      // A function that outlasts its node keeps its lock for the rest of a lease.
      this.#list.exit(host.protocol.feature(locksFeature).calls.held > 0 ? LEASE_MS : 0);
    };
  }

  /** True if all listed processes are members, and neither they nor the folder have changed. */
  #isCalm({ address, protocol }: LiveHost): boolean {
    const key = `${address} ${protocol.live} ${this.#files.names().join()}`;
    const isWhole = this.#strangers.key === '' && protocol.missing.length === 0;
    if (key !== this.#same.key || !isWhole) this.#same = { key, checks: 0 };
    const checks = ++this.#same.checks;
    return checks > EAGER_CHECKS && checks % CALM_CHECKS !== 0;
  }

  async #checkFolder(host: LiveHost, node: SourceNode): Promise<void> {
    this.#enter(host, node);
    await this.#contactOthers(host, node);
    await this.#checkAlike();
  }

  /**
   * Writes all that is missing in the folder.
   *
   * @throws HearsayError FOLDER_UNUSABLE
   */
  #enter(host: LiveHost, { keys, warn }: SourceNode): void {
    if (this.#context.isObserver) return;
    const { path } = this.#folder;
    this.#folder.create(() => (this.#usesOwnSecret ? keys.secrets() : [drawSecret()]));
    try {
      const nodeId = this.#context.given.referee ? undefined : host.protocol.self.nodeId;
      const facts = { nodeId, isGuest: isGuest(host.protocol.self) || undefined };
      if (!this.#list.enter(host.address, facts)) return;
    } catch (error) {
      throw unusableError(path, error);
    }
    warn(
      `files in ${path} were deleted, so this process gave up its locks: exclude this ` +
        'folder from cleanup',
    );
  }

  /**
   * Keeps the later of two processes from the locks if they would use different referees. Each
   * looks after it has written its file, so at least one sees the other.
   *
   * @throws HearsayError FOLDER_UNUSABLE
   */
  async #checkAlike(): Promise<void> {
    if (this.#isAmongAlike) return;
    const isListed = this.#list.mayVote;
    const other = await this.#files.findRunningUnlike();
    if (other === undefined) {
      this.#isAmongAlike ||= isListed;
      return;
    }
    const flags = KERNEL_FILES.map((path) => `--allow-fs-read=${path}`).join(' ');
    throw new HearsayError(
      'FOLDER_UNUSABLE',
      `this process cannot join process ${other.pid}, because node --permission hides ` +
        `machine details from ${other.isConfined ? 'that' : 'this'} one: start it with ${flags}`,
    );
  }

  async #contactOthers(host: LiveHost, { keys, warn }: SourceNode): Promise<void> {
    const files = this.#files;
    const members = new Set([host.address]);
    for (const { address } of host.protocol.allMembers(true)) members.add(address);
    const unknown = files.list().filter(({ address }) => !members.has(address));
    const key = unknown.map(({ id }) => id).join();
    if (key !== this.#strangers.key) this.#strangers = { key, checks: 0 };
    const { checks } = this.#strangers;
    this.#strangers.checks++;
    this.#turns.countCheck();
    if (checks >= EAGER_CHECKS && checks % EAGER_CHECKS !== 0) return;
    await files.removeEnded(this.#turns.toProbe(unknown));
    if (host.isStopped) return;
    const alike = files.list().filter((entry) => !files.isUnlike(entry));
    if (alike.some((entry) => files.isOfOtherBoot(entry))) warn(this.#otherMachineText());
    const others = this.#others(host);
    const isAlone = (this.#wasFirst || others.length === 0) && !files.hasLostProcess();
    this.#wasFirst = false;
    const strangers = this.#turns
      .toContact(
        others.filter(({ address }) => !members.has(address)),
        members.size > 1,
      )
      .map(({ address }) => address);
    // In a cleaned folder, a newcomer can write its secret before the others restore theirs.
    if (strangers.length > 0 && this.#usesOwnSecret) keys.readFileAgain();
    const listed = alike
      .filter((entry) => !files.isOfOtherBoot(entry) && entry.isGuest === undefined)
      .map((entry) => {
        const { id, address, nodeId } = entry;
        const pid = files.isInThisContainer(entry) ? entry.pid : undefined;
        const accepts = unknown.some((checked) => checked.id === id);
        return { id, address, nodeId, pid, accepts, isEarlier: this.#earlier.has(id) };
      });
    host.call((protocol, env) => {
      protocol.listProcesses(env, 'entries', listed);
      // Only new seeds are contacted.
      protocol.forgetSeeds(strangers);
      protocol.replaceSeeds(env, strangers, !isAlone);
    });
    // The addresses in a data directory are those of ended processes.
    if (isAlone) startAlone(host);
  }

  /** Announces this process to a few others directly. Gossip reaches the rest a bit later. */
  #greetOthers(host: LiveHost): void {
    try {
      const others = this.#others(host)
        .slice(-GREETED_MAX)
        .map(({ address }) => address);
      host.call((protocol, env) => protocol.forgetSeeds(protocol.join(env, others)));
    } catch {
      // The next check reports the folder, unless the node has stopped.
    }
  }

  #others(host: LiveHost): ProcessEntry[] {
    const files = this.#files;
    const entries = files
      .list()
      .filter((entry) => !files.isOfOtherBoot(entry) && files.isReachable(entry));
    return entries.filter(({ address }) => address !== host.address);
  }

  #otherMachineText(): string {
    return (
      `another machine uses ${this.#folder.path}, and its processes form a separate cluster: ` +
      'set HEARSAY_JOIN and HEARSAY_SECRET to merge them, or HEARSAY_HOME to a local folder'
    );
  }
}

/** No effect on a node that has joined. */
function startAlone(host: LiveHost, mayWait = false): void {
  if (!host.isStopped) host.call((protocol, env) => protocol.startAlone(env, mayWait));
}

/** Groups of processes that start at once become one within a check or two. */
const CHECK_INTERVAL_MS = 250;
/** A process that stays a stranger for this many checks is contacted only at every such check. */
const EAGER_CHECKS = 8;
/** A calm folder is checked in full this rarely, because its names do not show a changed mode. */
const CALM_CHECKS = 20;
/** If no process answers for so long, and no earlier one is missing, this node starts alone. */
const ANSWER_MS_MAX = 2000;
/** Each greeting opens a connection and transfers the member list. */
const GREETED_MAX = 8;
