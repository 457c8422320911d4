/** Finds the cluster of the application in the working directory. */
import { HearsayError, UsageError } from '../../core/index.ts';
import { applicationAt } from '../../live/discovery/application.ts';
import type { Application } from '../../live/discovery/application.ts';
import { isUnattended } from '../../live/discovery/container.ts';
import { discover, type Discovery } from '../../live/discovery/discover.ts';
import { asGuest } from '../../live/discovery/guest.ts';
import { clusterNameOf } from '../../live/discovery/machine/cluster-folder.ts';
import type { FoundCluster } from '../../live/discovery/machine/cluster-folder.ts';
import { runningIn } from '../../live/discovery/machine/process-files.ts';
import { planDiscovery, type Surroundings, type Variables } from '../../live/discovery/plan.ts';
import type { GuestRole } from '../../membership/members/guest.ts';
import { clustersAt, hiddenClustersText, isPackage } from './clusters-here.ts';

type Role = GuestRole | 'member';

export interface FoundApplication {
  /** For a node of this role. */
  readonly discovery: Discovery;
  /** True if it is known that no process of the application runs. */
  readonly isStopped: boolean;
  /** True if the guest may start the cluster, instead of joining a process of the application. */
  readonly mayStart: boolean;
}

/**
 * A running cluster wins, because a shell often lacks the NODE_ENV of the service. Otherwise
 * `mayStart` selects the cluster that ran last, or the one that the application would choose now.
 *
 * @throws HearsayError BAD_OPTION if several clusters run, NO_AGENT, or like `joinCluster`
 */
export async function findApplication(
  role: Role,
  mayStart = false,
): Promise<FoundApplication | undefined> {
  const variables = process.env;
  const here = applicationAt(process.cwd(), variables);
  const context = { variables, application: here, isObserver: role === 'observer' };
  const found = (discovery: Discovery, isStopped: boolean): FoundApplication => ({
    discovery: role === 'member' ? discovery : asGuest(discovery, role),
    isStopped,
    mayStart,
  });
  const known = variables['HEARSAY_JOIN'] ? [] : clustersAt(here, variables);
  const running = await onlyRunning(known, here);
  if (running !== undefined) return found(discoverKnown(running, role, variables), false);
  if (hasNetwork(variables)) return found(discover({}, context), false);
  const last = known.find(({ application }) => application.root === here.root);
  if (last?.source === 'network') throw new HearsayError('NO_AGENT', networkText(here));
  if (!mayStart) return undefined;
  // A new cluster follows the application's rules, so that it never runs apart from replicas.
  const starting = { isUnattended: () => isUnattended(variables) };
  if (last !== undefined) return found(discoverKnown(last, role, variables, starting), true);
  // A member may serve a program in another language.
  const mayFound = isPackage(here) || role === 'member';
  return mayFound ? found(discover({}, { ...context, ...starting }), true) : undefined;
}

export function noApplicationError(): HearsayError {
  const text = `no application is running in ${process.cwd()}`;
  const hidden = hiddenClustersText();
  if (hidden !== undefined) return new HearsayError('NO_AGENT', `${text} ${hidden}`);
  return new HearsayError(
    'NO_AGENT',
    `${text}: start it, or run this command in its folder as the same user`,
  );
}

async function onlyRunning(
  known: readonly FoundCluster[],
  here: Application,
): Promise<FoundCluster | undefined> {
  const byFolder = new Map(
    known
      .filter(({ source }) => source !== 'network')
      .reverse()
      .map((each) => [each.folder, each]),
  );
  const counted = await Promise.all(
    [...byFolder.values()].map(async (each) => ({
      ...each,
      count: (await runningIn(each.folder)).length,
    })),
  );
  const running = counted.filter(({ count }) => count > 0);
  const own = running.filter(({ application }) => application.root === here.root);
  const candidates = own.length > 0 ? own : running;
  if (candidates.length <= 1) return candidates[0];
  const texts = candidates.map((each) => {
    const place = each.application.root === here.root ? '' : ` in ${each.application.root}`;
    return `${clusterNameOf(each)}${place} (${each.count} running)`;
  });
  throw new UsageError(
    'BAD_OPTION',
    `${here.root} has several clusters: ${texts.sort().join(', ')}; ` +
      'choose one with HEARSAY_CLUSTER=NAME',
  );
}

/** Repeats the choices of the application, which this shell may lack. */
function discoverKnown(
  known: FoundCluster,
  role: Role,
  variables: Variables,
  surroundings: Pick<Surroundings, 'isUnattended'> = {},
): Discovery {
  const { application, givenName, hasGivenSecret, source } = known;
  const { HEARSAY_SECRET: secret, HEARSAY_SECRET_FILE: secretFile } = variables;
  if (hasGivenSecret && (secret ?? secretFile) === undefined) {
    const text = `${application.root} passes a secret to \`joinCluster\`: set it in HEARSAY_SECRET`;
    throw new UsageError('NO_SECRET', text);
  }
  const keys = hasGivenSecret ? (secret === undefined ? { secretFile } : { secret }) : {};
  // `false` would override HEARSAY_ONE_MACHINE, which is how a container gets locks.
  const oneMachine = source === 'machine' || undefined;
  return discover(
    { cluster: givenName, oneMachine, ...keys },
    {
      ...surroundings,
      application,
      variables: {
        ...variables,
        HEARSAY_CLUSTER: undefined,
        ...(known.isApart && { HEARSAY_APART: '1' }),
      },
      isObserver: role === 'observer',
    },
  );
}

function hasNetwork(variables: Variables): boolean {
  try {
    return planDiscovery({ variables, isContainer: false, options: {} }).type === 'network';
  } catch {
    return false; // Without a way to find replicas, no application runs here.
  }
}

function networkText({ root }: Application): string {
  return (
    `${root} found its processes through seeds or a referee when it last started: set ` +
    'HEARSAY_JOIN, HEARSAY_SECRET and HEARSAY_CLUSTER to match the application; with a ' +
    'referee, set HEARSAY_REFEREE instead of HEARSAY_JOIN; with a seeds function, set ' +
    "HEARSAY_JOIN to any process's address and HEARSAY_CLUSTER=default; if it now runs on a " +
    'single machine, start it there once first'
  );
}
