/**
 * Stands in for the kubelets of all nodes. It runs the pods that the scheduler has placed, probes
 * them, and stops those that are deleted. It runs no image and enforces no security context.
 */
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Program } from '../kernel/replicas.ts';
import type { History } from '../recipes/history.ts';
import { NAMESPACE, type ControlPlane } from './control-plane.ts';
import { Pod } from './pod.ts';

/** The program of each image. */
export type Images = Readonly<Record<string, Program>>;

interface PodObject {
  readonly metadata: { name: string; uid: string; deletionGracePeriodSeconds?: number };
  readonly spec: { nodeName?: string; serviceAccountName: string; containers: [Container] };
}

interface Container {
  readonly image: string;
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: { readonly secretKeyRef: { name: string; key: string } };
  }[];
  readonly readinessProbe?: { readonly httpGet: { path: string; port: number } };
  readonly lifecycle?: { readonly preStop?: { readonly sleep?: { seconds: number } } };
}

interface Running {
  readonly pod: Pod;
  isReady?: boolean;
  tokenMs: number;
  stopped?: Promise<void>;
  isGone?: true;
}

export class Kubelet {
  readonly #plane: ControlPlane;
  readonly #options: { folder: string; history: History; images: Images };
  readonly #running = new Map<string, Running>();
  readonly #lostNodes = new Set<string>();
  #loop: Promise<void> | undefined;
  #isClosed = false;

  constructor(plane: ControlPlane, options: { folder: string; history: History; images: Images }) {
    this.#plane = plane;
    this.#options = options;
  }

  /** Pods that are not being deleted, on nodes that are not lost. The oldest is first. */
  get pods(): Pod[] {
    return [...this.#running.values()]
      .filter(({ pod, stopped }) => stopped === undefined && !this.#lostNodes.has(pod.node))
      .map(({ pod }) => pod);
  }

  /** True while a deleted pod runs on a node that is not lost. */
  get isStopping(): boolean {
    return [...this.#running.values()].some(({ stopped, isGone }) => stopped && !isGone);
  }

  async start(): Promise<void> {
    for (let i = 1; i <= NODES; i++) {
      const name = `node-${i}`;
      // The scheduler spreads pods by this label.
      const metadata = { name, labels: { 'kubernetes.io/hostname': name } };
      const status = { capacity: { pods: '110' }, conditions: readiness('True') };
      await this.#plane.call('POST', '/api/v1/nodes', { metadata, status });
    }
    this.#loop = this.#keepSyncing();
  }

  /** Reports a node as unreachable. Its pods go on running, and nobody stops them. */
  async loseNode(node: string): Promise<void> {
    this.#lostNodes.add(node);
    const status = { conditions: readiness('Unknown') };
    await this.#plane.call('PATCH', `/api/v1/nodes/${node}/status`, { status });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#loop;
    await Promise.all([...this.#running.values()].map(async ({ pod }) => pod.stop()));
  }

  async #keepSyncing(): Promise<void> {
    for (let lastProblem = ''; !this.#isClosed; await sleep(SYNC_MS)) {
      let problem = '';
      const keep = (error: unknown): void => void (problem = String(error));
      const list = await this.#plane.call<{ items: PodObject[] }>('GET', PODS).catch(keep);
      await Promise.all((list?.items ?? []).map(async (each) => this.#sync(each).catch(keep)));
      if (problem !== lastProblem) this.#options.history.note(`kubelet: ${problem || 'works'}`);
      lastProblem = problem;
    }
  }

  async #sync(object: PodObject): Promise<void> {
    const { metadata, spec } = object;
    if (spec.nodeName === undefined || this.#lostNodes.has(spec.nodeName)) return;
    const path = `${PODS}/${metadata.name}`;
    const running = this.#running.get(metadata.uid);
    if (metadata.deletionGracePeriodSeconds !== undefined) {
      if (running !== undefined) running.stopped ??= this.#stop(running, object);
      if (running !== undefined && !running.isGone) return;
      return this.#plane.call('DELETE', path, { gracePeriodSeconds: 0 });
    }
    if (running === undefined) return this.#start(object, spec.nodeName);
    const { pod } = running;
    if (performance.now() - running.tokenMs > ROTATION_MS) {
      pod.setToken(await this.#tokenFor(object));
      running.tokenMs = performance.now();
    }
    // Later probes would only cost time, because no proxy uses their result.
    const isReady = running.isReady || (await this.#probe(pod, spec.containers[0]));
    if (isReady === running.isReady) return;
    const conditions = readiness(isReady ? 'True' : 'False');
    const status = { phase: 'Running', podIP: pod.ip, podIPs: [{ ip: pod.ip }], conditions };
    await this.#plane.call('PATCH', `${path}/status`, { status });
    running.isReady = isReady;
  }

  async #start(object: PodObject, node: string): Promise<void> {
    const { folder, history, images } = this.#options;
    const { name, uid } = object.metadata;
    const [container] = object.spec.containers;
    const image = images[container.image];
    if (image === undefined) throw new Error(`there is no image ${container.image}`);
    const program = { ...image, env: { ...image.env, ...(await this.#envOf(container)) } };
    const token = await this.#tokenFor(object);
    const pod = new Pod({ name, node, number: this.#running.size, program, folder, history });
    this.#running.set(uid, { pod, tokenMs: performance.now() });
    await pod.start(this.#plane, token);
  }

  async #stop(running: Running, { metadata, spec }: PodObject): Promise<void> {
    const sleepMs = (spec.containers[0].lifecycle?.preStop?.sleep?.seconds ?? 0) * 1000;
    await sleep(sleepMs);
    await running.pod.stop(Math.max(0, metadata.deletionGracePeriodSeconds! * 1000 - sleepMs));
    running.isGone = true;
  }

  async #envOf({ env = [] }: Container): Promise<NodeJS.ProcessEnv> {
    const entries = env.map(async ({ name, value, valueFrom }) => {
      if (valueFrom === undefined) return [name, value] as const;
      const { name: secret, key } = valueFrom.secretKeyRef;
      const path = `${OBJECTS}/secrets/${secret}`;
      const { data } = await this.#plane.call<{ data: Record<string, string> }>('GET', path);
      return [name, atob(data[key]!)] as const;
    });
    return Object.fromEntries(await Promise.all(entries));
  }

  async #tokenFor({ metadata: { name, uid }, spec }: PodObject): Promise<string> {
    const path = `${OBJECTS}/serviceaccounts/${spec.serviceAccountName}/token`;
    const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name, uid };
    const request = { spec: { expirationSeconds: 600, boundObjectRef } };
    const { status } = await this.#plane.call<{ status: { token: string } }>('POST', path, request);
    return status.token;
  }

  async #probe({ ip }: Pod, { readinessProbe }: Container): Promise<boolean> {
    if (readinessProbe === undefined) return true;
    const target = { host: ip, ...readinessProbe.httpGet, agent: this.#plane.gateway.agent() };
    const sent = get({ ...target, signal: AbortSignal.timeout(PROBE_MS_MAX) });
    const [response] = (await once(sent, 'response').catch(() => [])) as [IncomingMessage?];
    sent.on('error', () => {}).destroy();
    return response?.statusCode === 200;
  }
}

function readiness(status: 'True' | 'False' | 'Unknown'): object[] {
  const time = new Date().toISOString().replace(/\.\d+/, '');
  return [{ type: 'Ready', status, lastTransitionTime: time }];
}

const OBJECTS = `/api/v1/namespaces/${NAMESPACE}`;
const PODS = `${OBJECTS}/pods`;
const NODES = 4;
const SYNC_MS = 300;
/** The default of Kubernetes. */
const PROBE_MS_MAX = 1000;
/** Much shorter than in Kubernetes, so that each test sees it. */
const ROTATION_MS = 30_000;
