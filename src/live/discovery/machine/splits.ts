/**
 * Notices if a process of the same application runs on this machine in another cluster.
 *
 * The two are not united, because a running application would then split at its next deploy. A
 * process that would almost certainly start a second cluster by mistake fails instead. Any other
 * looks again after it has written its files, so of two processes at least one warns.
 */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, sep } from 'node:path';
import { UsageError } from '../../../core/index.ts';
import { isTestEnvironment } from '../application.ts';
import type { Variables } from '../plan.ts';
import { areReleases, relationOf } from '../project.ts';
import type { ProviderContext } from '../provider.ts';
import { clusterNameOf, folderNameOf, usedClusters } from './cluster-folder.ts';
import type { ClusterFolder, FoundCluster, KnownCluster } from './cluster-folder.ts';
import { listeningSockets, runningIn } from './process-files.ts';

/**
 * Refuses to start a cluster beside the one that the process was meant to join: as a script that
 * lacks its server's NODE_ENV, or as a release in a sibling folder.
 *
 * @throws UsageError BAD_OPTION
 */
export async function refuseSplit(
  folder: ClusterFolder,
  { given, variables }: ProviderContext,
): Promise<void> {
  const own = { ...folder.known, folder: folder.path, startMs: Date.now() };
  if (isIntendedApart(own)) return;
  const a = own.application;
  const mayBeScript = given.guest === true || !variables['NODE_ENV']?.trim();
  const isMistake = ({ application: b }: KnownCluster): boolean =>
    a.root === b.root
      ? mayBeScript && ![a.environment, 'development'].includes(b.environment)
      : areReleases(a, b);
  const isServing = async (other: FoundCluster): Promise<boolean> =>
    (await hasServer(other)) && (await runsApart(own, other)) && !(await hasServer(own));
  for (const other of usedClusters(variables)) {
    const text = other.folder !== own.folder && isMistake(other) && splitText(own, other);
    // A folder that can't be read shows no mistake.
    if (text && (await isServing(other).catch(() => false)))
      throw new UsageError('BAD_OPTION', `${text}. ${APART}`);
  }
}

/** Looks after the start, and never fails, because other folders do not concern this node. */
export function warnOfSplits(
  folder: ClusterFolder,
  variables: Variables,
  warn: (text: string) => void,
): void {
  const own = { ...folder.known, folder: folder.path, startMs: Date.now() };
  if (isIntendedApart(own)) return;
  const report = (text: string): void => warn(`${text}. ${APART}`);
  const look = async (): Promise<void> => {
    for (const other of usedClusters(variables)) {
      const text = other.folder === own.folder ? undefined : splitText(own, other);
      if (text !== undefined && (await runsApart(own, other))) report(text);
    }
    for (const home of otherHomes(own)) {
      report(
        `this application is also running in ${home}, as another user or with another ` +
          'HEARSAY_HOME, and the two share no locks: start both as the same user with the same ' +
          'HEARSAY_HOME',
      );
    }
  };
  setImmediate(() => void look().catch(() => {}));
}

/** Returns why two clusters are probably one application, and what unites them. */
export function splitText(own: KnownCluster, other: KnownCluster): string | undefined {
  if (isIntendedApart(other)) return undefined;
  const [a, b] = [own.application, other.application];
  const causes = [sourceCause(own, other), nameCause(own, other)];
  if (causes.includes('intended')) return undefined;
  const relation = a.root === b.root ? '' : relationOf(a, b);
  if (relation === undefined) return undefined;
  const cause = causes.find((each) => each !== undefined) ?? packageCause(own, other, relation);
  if (cause === undefined) return undefined;
  return (
    `this process (cluster ${clusterNameOf(own)}) shares no locks or data with one running in ` +
    `${b.root} (cluster ${clusterNameOf(other)}), because ${cause}`
  );
}

function isIntendedApart({ application, isApart }: KnownCluster): boolean {
  return isApart === true || isTestEnvironment(application.environment);
}

function sourceCause(own: KnownCluster, other: KnownCluster): string | undefined {
  const [a, b] = [own.network, other.network];
  if (a === undefined && b === undefined) return undefined;
  const [here, there] = [a, b].map((each) => each?.place ?? 'on this machine');
  const cause =
    `this one looks for the others ${here}, and that one ${there}: use the same HEARSAY_JOIN, ` +
    '`seeds` or `referee` for both';
  if (a === undefined || b === undefined) return cause;
  // Each service of a project can have its own DNS name.
  if (own.application.root !== other.application.root) return 'intended';
  return here === there ? undefined : cause;
}

function nameCause(own: KnownCluster, other: KnownCluster): string | undefined {
  const [a, b] = [own, other].map((each) => each.network?.givenName ?? each.givenName);
  if (a === b) return undefined;
  if (a !== undefined && b !== undefined) {
    return a.toLowerCase() === b.toLowerCase() ? `the names differ in case: ${UNITE}` : 'intended';
  }
  const [named, unnamed] = a === undefined ? [other, own] : [own, other];
  const { environment } = unnamed.application;
  // A script often lacks all variables of its server. Another NODE_ENV is a choice.
  if (![named.application.environment, 'development'].includes(environment)) return 'intended';
  return `only one of them has \`cluster\` or HEARSAY_CLUSTER: set it to ${a ?? b} for both`;
}

/** On one machine, the package and NODE_ENV select the cluster. */
function packageCause(
  { application: a, network }: KnownCluster,
  { application: b }: KnownCluster,
  relation: string,
): string | undefined {
  if (network !== undefined) return undefined;
  if (relation !== '') return `${relation}: ${UNITE}`;
  if (a.environment === b.environment) return `the name in package.json has changed: ${UNITE}`;
  return `that one has NODE_ENV=${b.environment}: set the same NODE_ENV for both`;
}

async function hasServer({ folder }: FoundCluster): Promise<boolean> {
  return (await runningIn(folder)).some(({ isGuest }) => isGuest === undefined);
}

async function runsApart(own: FoundCluster, other: FoundCluster): Promise<boolean> {
  const running = await runningIn(other.folder);
  if (running.length === 0) return false;
  // A process writes the note and then its file. An older note is of an application that has left.
  const writtenMs = running.map(({ id }) => fs.statSync(join(other.folder, `${id}.json`)).mtimeMs);
  if (other.startMs < Math.min(...writtenMs) - START_MS_MAX) return false;
  // A process that is in both clusters has called `joinCluster` twice.
  const isSame = JSON.stringify(own.application) === JSON.stringify(other.application);
  const ownPids = isSame ? (await runningIn(own.folder)).map(({ pid }) => pid) : [];
  return !running.some(({ pid }) => ownPids.includes(pid));
}

/** Linux shows the sockets of all users, and their folder is named after the application. */
function otherHomes(own: FoundCluster): Set<string> {
  if (own.network !== undefined || isTemporary(own.folder)) return new Set();
  const names = [own.application.environment, 'development', 'production'].map((environment) =>
    folderNameOf({ ...own, application: { ...own.application, environment } }),
  );
  const home = dirname(own.folder);
  const foreign = listeningSockets().filter((socket) => {
    const [folder, name] = [dirname(socket), basename(dirname(socket))];
    if (!names.includes(name) || dirname(folder) === home || isTemporary(folder)) return false;
    // Another container can have this home at another path.
    return !fs.existsSync(join(home, name, basename(socket)));
  });
  return new Set(foreign.map((socket) => dirname(dirname(socket))));
}

/** Tests give their processes such a home, to keep them apart. */
function isTemporary(folder: string): boolean {
  return folder.startsWith(tmpdir() + sep);
}

const APART = 'If that is intended, set HEARSAY_APART=1';
const UNITE = 'set HEARSAY_CLUSTER to the same name for both, and restart them together';
/** Time between the note of a process and its file, on a busy machine. */
const START_MS_MAX = 5000;
