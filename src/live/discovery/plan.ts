/**
 * Decides from environment variables how a node finds the other processes.
 *
 * A process that runs alone by mistake would take every lock and run every job. So where replicas
 * are likely and cannot be found, the call or the locks are refused.
 */
import type { DiscoveryOptions } from '../../cluster/options/join-cluster-options.ts';
import { UsageError } from '../../core/index.ts';
import { parseSwitch, splitList } from '../../core/setting-text.ts';

/** Environment variables. An empty value counts as not set. */
export type Variables = Readonly<Record<string, string | undefined>>;

export interface Surroundings {
  readonly variables: Variables;
  /** Undefined if it is not known. */
  readonly isContainer: boolean | undefined;
  /** Returns true if nobody is watching or testing the process, so it may be one of several. */
  readonly isUnattended?: (() => boolean) | undefined;
  /** Options of the call. They win over the variables. */
  readonly options: Pick<DiscoveryOptions, 'oneMachine' | 'seeds' | 'advertise' | 'referee'>;
}

/** `why` is for the log, such as "HEARSAY_JOIN is set". */
export type Plan = OneMachinePlan | NetworkPlan;

export interface OneMachinePlan {
  readonly type: 'one-machine';
  readonly why: string;
  /** Set if other machines may run the application too. Locks and jobs are refused with it. */
  readonly locksRefusal?: string;
}

export interface NetworkPlan {
  readonly type: 'network';
  readonly why: string;
  /** Empty if a function gives the seeds. */
  readonly seeds: readonly string[];
  /** IP family of the platform's private network. Undefined: the seeds and interfaces decide. */
  readonly family?: 4 | 6 | undefined;
  /** Address of this machine in the platform's private network. */
  readonly ip?: string | undefined;
}

/**
 * False for a named node that was given its seeds, or that nothing tells how to find the others.
 * Such a node uses only its options.
 */
export function usesDiscovery(options: DiscoveryOptions, variables: Variables): boolean {
  const { name, oneMachine, referee, seeds } = options;
  if (name === undefined || oneMachine === true) return true;
  // Even an empty list counts, because the first node of such a cluster often has one.
  if ((seeds ?? referee?.seeds) !== undefined || isHook(variables)) return false;
  const read = readerOf(variables);
  if (read('HEARSAY_JOIN') || (referee === undefined && read('HEARSAY_REFEREE'))) return true;
  return oneMachine === undefined && isOn('HEARSAY_ONE_MACHINE', variables);
}

/** True for a command that a daemon runs. Its variables are the daemon's. */
export function isHook(variables: Variables): boolean {
  return Boolean(variables['HEARSAY_AGENT_PID']);
}

/** @throws UsageError NO_DISCOVERY, NO_PEER_NETWORK or BAD_OPTION */
export function planDiscovery({ variables, options, ...surroundings }: Surroundings): Plan {
  const read = readerOf(variables);
  const joined = splitList(read('HEARSAY_JOIN') ?? '');
  const given = typeof options.seeds === 'function' ? [] : (options.seeds ?? []);
  const hasSeeds = given.length > 0 || typeof options.seeds === 'function';
  const hasRefereeSeeds = options.referee?.seeds !== undefined;
  const hasRefereeVariable = options.referee === undefined && read('HEARSAY_REFEREE') !== undefined;
  const referee = hasRefereeSeeds
    ? '`referee`'
    : hasRefereeVariable
      ? 'HEARSAY_REFEREE'
      : undefined;
  const platform = PLATFORMS.find(({ isHere }) => isHere(read));
  if (
    options.oneMachine ??
    (!hasSeeds && !hasRefereeSeeds && isOn('HEARSAY_ONE_MACHINE', variables))
  ) {
    const setting = options.oneMachine ? '`oneMachine`' : 'HEARSAY_ONE_MACHINE';
    const other = hasSeeds ? '`seeds`' : (referee ?? (joined.length > 0 && 'HEARSAY_JOIN'));
    if (other !== false)
      throw new UsageError('BAD_OPTION', `${setting} conflicts with ${other}: remove one of them`);
    // The option travels with the code. Only the variable describes this deployment.
    if (platform && !isOn('HEARSAY_ONE_MACHINE', variables) && surroundings.isUnattended?.()) {
      throw new UsageError(
        'NO_DISCOVERY',
        `\`oneMachine\` is set, but on ${platform.name} this process may have replicas: remove ` +
          `the option and set up discovery, or ${ONE_MACHINE_ADVICE}`,
      );
    }
    return { type: 'one-machine', why: `${setting} is set` };
  }
  const hasSeedList = given.length + joined.length > 0;
  const isIsolated = platform?.isIsolated?.(hasSeedList, hasSeeds || referee !== undefined);
  // With `advertise`, the operator has a network of their own.
  if (isIsolated && (options.advertise ?? read('HEARSAY_ADVERTISE')) === undefined) {
    throw new UsageError(
      'NO_PEER_NETWORK',
      `processes on ${platform!.name} cannot reach each other, so they cannot form a cluster: ` +
        `${platform!.advice ?? MOVE_ADVICE}, or ${ONE_MACHINE_ADVICE}`,
    );
  }
  const network = { type: 'network', family: platform?.family, ip: platform?.ip?.(read) } as const;
  if (hasSeeds) return { ...network, seeds: given, why: '`seeds` is given' };
  if (joined.length > 0) return { ...network, seeds: joined, why: 'HEARSAY_JOIN is set' };
  const name = platform?.dnsName?.(read);
  // Processes without the referee may still rely on a name that is declared complete.
  if (referee !== undefined && (name === undefined || read('HEARSAY_JOIN_STALE') === undefined)) {
    return { ...network, seeds: [], why: `${referee} is ${hasRefereeSeeds ? 'given' : 'set'}` };
  }
  if (platform !== undefined) {
    if (name !== undefined)
      return { ...network, seeds: [name], why: `the platform is ${platform.name}` };
    throw new UsageError(
      'NO_DISCOVERY',
      `on ${platform.name} this process cannot find its replicas: set HEARSAY_SECRET, and ` +
        `${platform.advice ?? JOIN_ADVICE}, or ${ONE_MACHINE_ADVICE}`,
    );
  }
  return defaultPlan(surroundings);
}

function defaultPlan({
  isContainer,
  isUnattended,
}: Omit<Surroundings, 'variables' | 'options'>): Plan {
  const plan = { type: 'one-machine', why: 'HEARSAY_JOIN is not set' } as const;
  if (isContainer === undefined) return { ...plan, locksRefusal: CONFINED_REFUSAL };
  if (!isContainer) return plan;
  if (isUnattended?.() === true) throw new UsageError('NO_DISCOVERY', CONTAINER_REFUSAL);
  return { ...plan, locksRefusal: CONTAINER_REFUSAL };
}

type Read = (name: string) => string | undefined;

/** A blank variable counts as unset. */
function readerOf(variables: Variables): Read {
  return (name) => variables[name]?.trim() || undefined;
}

interface HostingPlatform {
  readonly name: string;
  readonly isHere: (read: Read) => boolean;
  /**
   * True if its processes accept no connections from each other.
   *
   * @param hasSource true with the option `seeds` or a referee
   */
  readonly isIsolated?: (hasSeedList: boolean, hasSource: boolean) => boolean;
  /** Name that has the addresses of all replicas. */
  readonly dnsName?: (read: Read) => string | undefined;
  readonly family?: 4 | 6;
  readonly ip?: (read: Read) => string | undefined;
  /** Which variable to set, if the platform supplies no name. What to do, if it is isolated. */
  readonly advice?: string;
}

function anyOf(...names: string[]): HostingPlatform['isHere'] {
  return (read) => names.some((name) => read(name) !== undefined);
}

const MOVE_ADVICE = 'run the application on a platform with a private network';

/**
 * The first match counts. Each is recognised by a variable of a running instance, because the
 * platforms' tools copy the other variables to the machines of developers.
 */
const PLATFORMS: readonly HostingPlatform[] = [
  {
    name: 'Fly.io',
    isHere: anyOf('FLY_PRIVATE_IP', 'FLY_MACHINE_ID'),
    dnsName: (read) => read('FLY_APP_NAME')?.concat('.internal'),
    family: 6,
    ip: (read) => read('FLY_PRIVATE_IP'),
  },
  {
    name: 'Railway',
    isHere: anyOf('RAILWAY_REPLICA_ID'),
    dnsName: (read) => read('RAILWAY_PRIVATE_DOMAIN'),
    family: 6, // Only newer environments have IPv4, too.
  },
  {
    name: "Render's workers and cron jobs",
    isHere: (read) => ['worker', 'cron'].includes(read('RENDER_SERVICE_TYPE') ?? ''),
    isIsolated: () => true,
  },
  {
    name: 'Render',
    isHere: anyOf('RENDER_DISCOVERY_SERVICE', 'RENDER_INSTANCE_ID'),
    dnsName: (read) => read('RENDER_DISCOVERY_SERVICE'),
  },
  {
    name: 'Heroku Private Spaces',
    isHere: anyOf('HEROKU_DNS_FORMATION_NAME', 'HEROKU_PRIVATE_IP'),
    dnsName: (read) => read('HEROKU_DNS_FORMATION_NAME'),
    ip: (read) => read('HEROKU_PRIVATE_IP'),
  },
  // Before Kubernetes, on which it runs. Azure does not support traffic to a replica's address.
  // It passes in some environments, so an application with seeds or a referee keeps running.
  {
    name: 'Azure Container Apps',
    isHere: anyOf('CONTAINER_APP_REPLICA_NAME', 'CONTAINER_APP_JOB_EXECUTION_NAME'),
    isIsolated: (hasSeedList, hasSource) => !hasSeedList && !hasSource,
  },
  // Before Cloud Run, because Knative sets K_SERVICE in pods.
  {
    name: 'Kubernetes',
    isHere: anyOf('KUBERNETES_SERVICE_HOST'),
    advice: 'HEARSAY_REFEREE=kubernetes:NAME with the Role from examples/app/kubernetes.yaml',
  },
  {
    name: 'Amazon ECS',
    isHere: anyOf('ECS_CONTAINER_METADATA_URI_V4', 'ECS_CONTAINER_METADATA_URI'),
    advice: 'HEARSAY_REFEREE to your Postgres URL (or HEARSAY_JOIN, if you do not need locks)',
  },
  { name: 'Nomad', isHere: anyOf('NOMAD_ALLOC_ID') },
  { name: 'Cloud Foundry', isHere: anyOf('CF_INSTANCE_GUID') },
  { name: 'Azure App Service', isHere: anyOf('WEBSITE_INSTANCE_ID') },
  { name: 'App Engine', isHere: anyOf('GAE_INSTANCE') },
  { name: 'a Cloud Run worker pool', isHere: anyOf('CLOUD_RUN_WORKER_POOL') },
  { name: 'Cloud Run', isHere: anyOf('K_SERVICE', 'CLOUD_RUN_JOB'), isIsolated: () => true },
  {
    name: 'Dokku',
    isHere: (read) => anyOf('DYNO')(read) && anyOf('DOKKU_APP_TYPE', 'DOKKU_APP_RESTORE')(read),
    advice: 'HEARSAY_JOIN to the alias APP.web in a network that you attach the application to',
  },
  // Dokku can have DYNO alone, too. Heroku has no name or address that could be a seed.
  {
    name: "Heroku's Common Runtime",
    isHere: anyOf('DYNO'),
    isIsolated: (hasSeedList) => !hasSeedList,
    advice: `${MOVE_ADVICE}, set HEARSAY_JOIN=APP.web if this is Dokku`,
  },
  {
    name: 'Vercel',
    // `vercel dev` has the region dev1.
    isHere: (read) => (read('VERCEL_REGION') ?? 'dev1') !== 'dev1' || isVercelDeployment(read),
    isIsolated: () => true,
  },
  { name: 'AWS Lambda', isHere: anyOf('AWS_LAMBDA_FUNCTION_NAME'), isIsolated: () => true },
];

function isVercelDeployment(read: Read): boolean {
  const isLocal = read('VERCEL_ENV') === 'development' || read('VERCEL_REGION') === 'dev1';
  return read('VERCEL') !== undefined && !isLocal;
}

/** @throws UsageError BAD_OPTION if the variable is neither on nor off */
export function isOn(name: string, variables: Variables = process.env): boolean {
  const text = variables[name]?.trim() || '0';
  const isSet = parseSwitch(text);
  if (isSet !== undefined) return isSet;
  throw new UsageError('BAD_OPTION', `${name}: expected 1 or 0, not ${text}`);
}

const JOIN_ADVICE = 'HEARSAY_JOIN to a DNS name that resolves to all replicas';
const ONE_MACHINE_ADVICE = 'set HEARSAY_ONE_MACHINE=1 if only one container ever runs';
const CONTAINER_REFUSAL =
  'this process is running in a container and cannot tell whether it has replicas: set ' +
  'HEARSAY_SECRET, HEARSAY_JOIN to the service name (tasks.NAME in Swarm) and ' +
  'HEARSAY_JOIN_STALE=30s, or set the secret and a `referee` such as Postgres, or ' +
  ONE_MACHINE_ADVICE;
const CONFINED_REFUSAL =
  'node --permission hides whether this process runs in a container with replicas: set ' +
  `HEARSAY_SECRET and HEARSAY_JOIN, or ${ONE_MACHINE_ADVICE}`;
