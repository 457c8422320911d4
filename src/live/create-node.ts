/** Makes and joins a node. Its types need those of Node.js, so no import path exports them. */
import type {
  DiscoveryOptions,
  JoinClusterOptions,
} from '../cluster/options/join-cluster-options.ts';
import { switchSetting } from '../cluster/options/setting-schema.ts';
import { HearsayError, UsageError } from '../core/index.ts';
import { discoveryInBuild, isBuild } from './discovery/build.ts';
import { isUnattended } from './discovery/container.ts';
import { discover, type Discovery } from './discovery/discover.ts';
import { onAnyPort } from './discovery/guest.ts';
import { isOn, usesDiscovery } from './discovery/plan.ts';
import { checkVariables } from './discovery/variables.ts';
import { LiveCluster } from './live-cluster.ts';
import { warnOfReload } from './reload-warning.ts';

type StartsAlone = LiveCluster['startsAlone'];

/** Joins a node that `createNode` has made from these options. */
export async function joinNode(node: LiveCluster, given: DiscoveryOptions): Promise<void> {
  // The fake timers of vitest, jest and sinon have this field.
  if ('clock' in setTimeout) node.warnOnce(FAKE_TIMERS);
  try {
    await node.cluster.join({ signal: given.signal });
  } catch (error) {
    const isNameChosen = given.cluster === undefined && usesDiscovery(given, process.env);
    throw isNameChosen ? withNameAdvice(error, node.options.cluster) : error;
  }
}

/** Two spellings of one DNS name give two clusters, and the user has named neither. */
function withNameAdvice(error: unknown, name: string): unknown {
  if (!(error instanceof HearsayError) || error.code !== 'WRONG_CLUSTER') return error;
  const text =
    `${error.message}. This node is in the cluster ${name}: use the same HEARSAY_CLUSTER on ` +
    'all processes, or spell HEARSAY_JOIN identically';
  return new HearsayError(error.code, text, { cause: error });
}

/** Returns a node that has not joined yet. */
export function createNode(given: DiscoveryOptions, startsAlone?: StartsAlone): LiveCluster {
  if (given?.secret !== undefined && given.secretFile !== undefined) {
    throw new UsageError('BAD_OPTION', 'secret: set `secret` or `secretFile`, not both');
  }
  const discovers = usesDiscovery(given ?? {}, process.env);
  const guest = switchSetting.safeParse(given?.guest).data; // A wrong value is refused below.
  const isGuestSet = discovers && guest !== false && isOn('HEARSAY_GUEST');
  if (isBuild() && !isGuestSet) return nodeOf(discoveryInBuild(given));
  const isGuest = isGuestSet || guest === true;
  const discovery = !discovers ? undefined : isGuest ? discoverAsGuest(given) : discoverOwn(given);
  const warnings = checkVariables(given, discovery?.type ?? 'named');
  const node = discovery ? nodeOf(discovery) : namedNode(given, startsAlone);
  for (const text of warnings) node.warnOnce(text);
  if (discovery !== undefined) warnOfReload(node);
  return node;
}

function namedNode(
  { oneMachine: _, ...options }: DiscoveryOptions,
  startsAlone: StartsAlone,
): LiveCluster {
  return new LiveCluster(options as JoinClusterOptions, undefined, startsAlone);
}

function discoverOwn(given: DiscoveryOptions): Discovery {
  return discover(given, { isUnattended: () => isUnattended(process.env) });
}

function nodeOf(discovery: Discovery): LiveCluster {
  return new LiveCluster(discovery.options, discovery);
}

/**
 * The name in `dataDir` and a fixed port belong to the server whose options a script imports. So
 * does `name`, if only HEARSAY_GUEST makes this process a guest.
 */
function discoverAsGuest(given: DiscoveryOptions): Discovery {
  const name = given?.guest === undefined ? undefined : given.name;
  const discovery = discoverOwn({
    ...given,
    name,
    guest: given?.guest ?? true,
    dataDir: undefined,
  });
  return discovery.source.sharesPort ? discovery : onAnyPort(discovery);
}

const FAKE_TIMERS =
  'joinCluster: fake timers are active, so this call may never finish: join before enabling ' +
  'them, or use simulated time from hearsay/testing';
