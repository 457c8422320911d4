/**
 * A Lease of Kubernetes, as a store of texts in its annotations.
 *
 * All changes are patches. An update would create a deleted Lease again, whatever version it names,
 * and would drop what other tools have added. A Lease belongs to the first cluster that writes it.
 */
import type { RefereeRequest } from '../../cluster/options/referee.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import { printable } from '../../core/printable.ts';
import { refereeError, type ApiAnswer, type ApiRequest, type ApiServer } from './api-server.ts';

export interface LeaseState {
  /** Undefined if the Lease is missing, or if a patch has stored nothing. */
  readonly version: string | undefined;
  readonly annotations: Readonly<Record<string, string>>;
  readonly wallMs: number | undefined;
}

/** Null removes an annotation. */
export type Changes = Readonly<Record<string, string | null>>;

export class Lease {
  readonly name: string;
  readonly namespace: string;
  readonly #server: ApiServer;
  /** All Leases of the referee, for messages. */
  readonly #family: readonly string[];
  /** Start of the unbroken denials of each kind of request. A Role may lack only one verb. */
  readonly #deniedSinceMs = new Map<string, number>();

  constructor(server: ApiServer, name: string, family: readonly string[]) {
    this.name = name;
    this.namespace = server.namespace;
    this.#server = server;
    this.#family = family;
  }

  /** Kubernetes answers from etcd, because the request names no version. */
  async get(request: RefereeRequest): Promise<LeaseState> {
    const answer = await this.#call(request, 'GET');
    return this.#isMissing(answer) ? nothing(answer) : this.#stateOf(answer, request);
  }

  /**
   * Creates the Lease if it is missing. Unlike a POST, a server-side apply names the Lease in its
   * path, so a Role can limit `create` to this name.
   */
  async ensure(request: RefereeRequest): Promise<LeaseState> {
    // Without a field of its own, a repeated apply would change the version.
    const metadata = { name: this.name, labels: { 'app.kubernetes.io/managed-by': 'hearsay' } };
    const value = { apiVersion: API_VERSION, kind: 'Lease', metadata };
    const answer = await this.#call(request, 'PATCH', { type: APPLY, value });
    // Another process has created it in the same moment, or another tool owns the label.
    return answer.status === 409 ? this.get(request) : this.#stateOf(answer, request);
  }

  /** @param version if given, nothing is stored unless the Lease still has it */
  async patch(request: RefereeRequest, changes: Changes, version?: string): Promise<LeaseState> {
    const annotations = { ...changes, [CLUSTER_KEY]: request.cluster };
    const value = { metadata: { resourceVersion: version, annotations } };
    const answer = await this.#call(request, 'PATCH', { type: MERGE, value });
    const isRefused = answer.status === 409 || this.#isMissing(answer);
    return isRefused ? nothing(answer) : this.#stateOf(answer, request);
  }

  async #call(
    { signal }: RefereeRequest,
    method: ApiRequest['method'],
    body?: ApiRequest['body'],
  ): Promise<ApiAnswer> {
    const path = `/apis/${API_VERSION}/namespaces/${this.namespace}/leases/${this.name}`;
    const query = body === undefined ? '' : '?fieldManager=hearsay';
    const kind = body?.type ?? method;
    let denial: HearsayError | undefined;
    try {
      const answer = await this.#server.call({ method, path: path + query, body, signal });
      denial = this.#denialOf(answer, kind);
      if (denial !== undefined) throw denial;
      return answer;
    } finally {
      if (denial === undefined) this.#deniedSinceMs.delete(kind);
    }
  }

  /** A proxy can answer 404, too, but does not name the Lease. */
  #isMissing({ status, body }: ApiAnswer): boolean {
    return status === 404 && (body['details'] as { name?: unknown } | null)?.name === this.name;
  }

  #stateOf(answer: ApiAnswer, { cluster }: RefereeRequest): LeaseState {
    const { status, body, wallMs } = answer;
    const { resourceVersion: version, annotations = {} } = (body['metadata'] ?? {}) as Metadata;
    if (status >= 300 || version === undefined) throw this.#server.errorOf(answer);
    const owner = annotations[CLUSTER_KEY] ?? cluster;
    if (owner === cluster) return { version, annotations, wallMs };
    throw refereeError(
      `the Lease ${this.name} belongs to the cluster ${printable(owner)}, not to ${cluster}`,
      `set HEARSAY_CLUSTER=${printable(owner)} if that is this application, or else choose ` +
        'another Lease; if that cluster no longer exists, run kubectl delete lease ' +
        this.#family.join(' '),
      UsageError,
    );
  }

  /** Only a lasting denial ends a join, because a server answers before it has read the Roles. */
  #denialOf(answer: ApiAnswer, kind: string): HearsayError | undefined {
    const message = answer.status === 403 ? String(answer.body['message']) : '';
    const [, account, verb] = /User "(?:[^"]*:)?([^"]+)" cannot (\w+) resource/.exec(message) ?? [];
    if (account === undefined) return undefined;
    const sinceMs = this.#deniedSinceMs.get(kind) ?? performance.now();
    this.#deniedSinceMs.set(kind, sinceMs);
    return refereeError(
      `the ServiceAccount ${printable(account)} may not ${verb} the Lease ${this.name} ` +
        `in the namespace ${this.namespace} (403)`,
      'bind it to a Role with the rule { apiGroups: [coordination.k8s.io], resources: [leases], ' +
        `resourceNames: [${this.#family.join(', ')}], verbs: [get, create, patch] }`,
      performance.now() - sinceMs < DENIED_MS_MAX ? HearsayError : UsageError,
    );
  }
}

interface Metadata {
  readonly resourceVersion?: string;
  readonly annotations?: LeaseState['annotations'];
}

function nothing({ wallMs }: ApiAnswer): LeaseState {
  return { version: undefined, annotations: {}, wallMs };
}

/** Outlasts the start of a busy API server, and is below the default timeout of a join. */
const DENIED_MS_MAX = 5000;
const API_VERSION = 'coordination.k8s.io/v1';
const APPLY = 'application/apply-patch+yaml';
const MERGE = 'application/merge-patch+json';
const CLUSTER_KEY = 'hearsay/cluster';
