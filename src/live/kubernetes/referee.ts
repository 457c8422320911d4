/** The referee for pods of Kubernetes: one Lease has the record, and another one the addresses. */
import type { Referee, RefereeAnswer } from '../../cluster/options/referee.ts';
import type { SeedsFunction } from '../../cluster/options/seeds-function.ts';
import { badArgument, checkOptionNames } from '../../core/arguments.ts';
import type { Variables } from '../discovery/plan.ts';
import { ApiServer } from './api-server.ts';
import { leaseSeeds } from './lease-seeds.ts';
import { Lease, type LeaseState } from './lease.ts';

export interface KubernetesRefereeOptions {
  /**
   * Name of the Lease that lists the addresses, in the pod's namespace. A second Lease, with the
   * suffix `-locks`, holds the referee's record. Both are created if missing.
   */
  readonly lease: string;
}

/**
 * Creates a `referee` backed by Kubernetes Leases, which also discovers the other pods. Setting
 * `HEARSAY_REFEREE=kubernetes:NAME` does the same, and also applies to commands run with
 * `kubectl exec`.
 *
 * @example
 * const cluster = await joinCluster({ referee: kubernetesReferee({ lease: 'web-peers' }) });
 *
 * @throws UsageError BAD_OPTION, or REFEREE_FAILED if not running in a pod with a service account
 */
export function kubernetesReferee(options: KubernetesRefereeOptions): Referee {
  checkOptionNames('kubernetesReferee', options, ['lease']);
  if (!isLeaseName(options.lease))
    throw badArgument('kubernetesReferee: lease', `expected ${NAME}`);
  return leaseReferee(new ApiServer(process.env), options.lease);
}

/** @throws UsageError like `kubernetesReferee` */
export function leaseRefereeOfVariable(
  lease: string,
  variables: Variables,
  isObserver: boolean,
): LeaseReferee {
  if (isLeaseName(lease)) return leaseReferee(new ApiServer(variables), lease, isObserver);
  throw badArgument('HEARSAY_REFEREE', `expected kubernetes: and ${NAME}`);
}

export interface LeaseReferee extends Referee {
  readonly seeds: SeedsFunction;
  readonly addressLease: Lease;
}

export function isLeaseReferee(referee: Referee | undefined): referee is LeaseReferee {
  return referee !== undefined && 'addressLease' in referee;
}

export function leaseReferee(server: ApiServer, name: string, isObserver = false): LeaseReferee {
  // Apart, because each new address would make a write of the leader fail.
  const names = [name, name + RECORD_SUFFIX] as const;
  const lease = new Lease(server, names[1], names);
  const addressLease = new Lease(server, name, names);
  return {
    addressLease,
    seeds: leaseSeeds(addressLease, isObserver),
    read: async (request) => answerOf(await lease.get(request)),
    async replace(request) {
      const changes = { [RECORD_KEY]: request.text };
      if (request.version !== undefined) {
        return answerOf(await lease.patch(request, changes, request.version));
      }
      const { annotations, version, wallMs } = await lease.ensure(request);
      if (version === undefined || RECORD_KEY in annotations) return { record: undefined, wallMs };
      return answerOf(await lease.patch(request, changes, version));
    },
  };
}

/** A Lease without the annotation has no record, such as one from a manifest. */
function answerOf({ annotations, version, wallMs }: LeaseState): RefereeAnswer {
  const text = annotations[RECORD_KEY];
  const hasRecord = text !== undefined && version !== undefined;
  return { record: hasRecord ? { text, version } : undefined, wallMs };
}

function isLeaseName(name: unknown): name is string {
  return typeof name === 'string' && /^[a-z\d]([a-z\d-]{0,61}[a-z\d])?$/.test(name);
}

const NAME = 'a name of up to 63 lowercase letters, digits and hyphens, such as web-peers';
const RECORD_SUFFIX = '-locks';
const RECORD_KEY = 'hearsay/record';
