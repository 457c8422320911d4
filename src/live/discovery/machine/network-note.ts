/** Shows commands and other processes of this machine that an application runs with seeds. */
import { makeFolder } from '../../disk/disk.ts';
import type { Provider, ProviderContext } from '../provider.ts';
import { ClusterFolder, isApartSet, type KnownCluster } from './cluster-folder.ts';
import { ProcessFiles, runningIn, type OwnFiles } from './process-files.ts';
import { warnOfSplits } from './splits.ts';

export function withNetworkNote(source: Provider, context: ProviderContext): Provider {
  const { application, given, isObserver, variables } = context;
  if (isObserver) return source;
  const cluster = given.cluster ?? source.options.cluster ?? application.name;
  const known: KnownCluster = {
    application,
    hasGivenSecret: true,
    source: 'network',
    network: { cluster, givenName: given.cluster, place: source.place },
    isApart: isApartSet(variables),
  };
  const follow: Provider['follow'] = (host, node) => {
    const unfollow = source.follow?.(host, node);
    let files: OwnFiles | undefined;
    try {
      const folder = new ClusterFolder(known, variables);
      makeFolder(folder.path);
      folder.noteApplication();
      files = new ProcessFiles(folder.path).add(host.address);
      runningIn(folder.path).catch(() => {}); // Deletes the files of crashed processes.
      warnOfSplits(folder, variables, node.warn);
    } catch {
      // Such a node needs no folder, and its file system is often read-only.
    }
    return async () => {
      files?.remove();
      await unfollow?.();
    };
  };
  return { ...source, follow };
}
