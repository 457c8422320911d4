/** Finds the processes of one application and user on this machine, through a folder. */
import type { DiscoveryOptions } from '../../../cluster/options/join-cluster-options.ts';
import { HearsayError } from '../../../core/index.ts';
import { locksFeature } from '../../../features/locks/index.ts';
import { LEASE_MS } from '../../../features/locks/contract/limits.ts';
import type { NoProcessList, ProcessList } from '../../../features/locks/contract/process-list.ts';
import { isGuest } from '../../../membership/members/guest.ts';
import type { LiveHost } from '../../advertised-address.ts';
import { drawSecret } from '../../net/secret.ts';
import type { Provider, ProviderContext, ProviderNode } from '../provider.ts';
import { ClusterFolder, clusterNameOf, isApartSet, unusableError } from './cluster-folder.ts';
import type { KnownCluster } from './cluster-folder.ts';
import { fileReferee } from './file-referee.ts';
import { FolderList } from './folder-list.ts';
import { FolderSource } from './folder-source.ts';
import { KERNEL_FILES, ProcessFiles, runningIn } from './process-files.ts';
import { refuseSplit, warnOfSplits } from './splits.ts';

export class MachineSource implements Provider {
  readonly options: DiscoveryOptions;
  readonly place: string;
  readonly processes: ProcessList | NoProcessList;
  readonly #context: ProviderContext;
  readonly #folder: ClusterFolder;
  readonly #files: ProcessFiles;
  readonly #list: FolderList;
  readonly #usesOwnSecret: boolean;
  /** A node that rejoins is never refused, because its cluster was there first. */
  #hasStarted = false;
  #isAmongAlike = false;
  #source: FolderSource | undefined;

  /**
   * @param locksRefusal why locks are refused although the folder is complete
   * @throws HearsayError FOLDER_UNUSABLE
   */
  constructor(context: ProviderContext, locksRefusal: string | undefined) {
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

  follow(host: LiveHost, node: ProviderNode): () => void {
    this.#enter(host, node);
    host.on(({ type }) => {
      // The locks of a process pass on when its files are gone. The next read reports an error.
      if (type === 'member-suspected' || type === 'member-failed')
        runningIn(this.#folder.path).catch(() => {});
    });
    // The join waits for a new folder. A first lock that waited for it would warn of a fault.
    const firstWaitMs = Math.min(this.#list.newForMs(), node.options.joinTimeoutMs / 2);
    this.#source = new FolderSource(host, this.#folder.path, this.#files, {
      firstWaitMs,
      warn: node.warn,
      enter: () => this.#enter(host, node),
      checkAlike: async () => this.#checkAlike(),
      // In a cleaned folder, a newcomer can write its secret before the others restore theirs.
      onStrangers: () => void (this.#usesOwnSecret && node.keys.readFileAgain()),
    });
    if (!this.#context.isObserver) warnOfSplits(this.#folder, this.#context.variables, node.warn);
    // A function that outlasts its node keeps its lock for the rest of a lease.
    return () => this.#list.exit(host.protocol.feature(locksFeature).calls.held > 0 ? LEASE_MS : 0);
  }

  sourceFor(): FolderSource {
    return this.#source!;
  }

  /**
   * Writes all that is missing in the folder.
   *
   * @throws HearsayError FOLDER_UNUSABLE
   */
  #enter(host: LiveHost, { keys, warn }: ProviderNode): void {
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
}
