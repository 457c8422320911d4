/** A Kubernetes cluster on this machine, whose namespace enforces Pod Security `restricted`. */
import { randomBytes } from 'node:crypto';
import type { History } from '../recipes/history.ts';
import { ControlPlane, NAMESPACE } from './control-plane.ts';
import { Kubelet, type Images } from './kubelet.ts';
import type { Pod } from './pod.ts';

interface Deployment {
  readonly metadata: { generation: number };
  readonly spec: { replicas: number };
  readonly status: Readonly<Record<string, number | undefined>>;
}

export class KubernetesLab {
  readonly plane: ControlPlane;
  readonly #kubelet: Kubelet;
  readonly #history: History;

  /** @param folder has a short path, for a socket */
  constructor(folder: string, history: History, images: Images) {
    this.plane = new ControlPlane(folder);
    this.#kubelet = new Kubelet(this.plane, { folder, history, images });
    this.#history = history;
  }

  /** Pods that are not being deleted, on nodes that are not lost. The oldest is first. */
  get pods(): Pod[] {
    return this.#kubelet.pods;
  }

  /** Starts the control plane, and creates the Secret of the recipe. */
  async open(): Promise<void> {
    await this.plane.start();
    await this.#kubelet.start();
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await this.plane.call('POST', '/api/v1/namespaces', { metadata: { name: NAMESPACE, labels } });
    const secret = `HEARSAY_SECRET=${randomBytes(32).toString('base64')}`;
    await this.kubectl('create', 'secret', 'generic', 'web', `--from-literal=${secret}`);
  }

  async kubectl(...args: string[]): Promise<string> {
    return this.plane.kubectl(args);
  }

  /** Fails at a warning too, such as one of Pod Security. */
  async apply(manifest: string): Promise<void> {
    await this.plane.kubectl(['apply', '--warnings-as-errors', '-f', '-'], manifest);
  }

  /** Resolves when all pods of the Deployment are new and ready, and the old ones have ended. */
  async rolledOut(name = 'web'): Promise<void> {
    const path = `/apis/apps/v1/namespaces/${NAMESPACE}/deployments/${name}`;
    await this.#history.until(`the rollout of ${name}`, async () => {
      const { metadata, spec, status } = await this.plane.call<Deployment>('GET', path);
      const counts = ['replicas', 'updatedReplicas', 'readyReplicas'].map(
        (key) => status[key] ?? 0,
      );
      return (
        status['observedGeneration'] === metadata.generation &&
        [...counts, this.pods.length].every((count) => count === spec.replicas) &&
        !this.#kubelet.isStopping
      );
    });
  }

  /** Drops the packets of these links between the present pods, and no other packets. */
  async cut(isCut: (from: Pod, to: Pod) => boolean): Promise<void> {
    const { pods } = this;
    const dropped = (to: Pod) => pods.filter((from) => from !== to && isCut(from, to));
    await Promise.all(pods.map(async (to) => to.dropFrom(dropped(to).map(({ ip }) => ip))));
  }

  /** Cuts a node off from everything, for good. Its pods go on running, and are replaced. */
  async loseNode(node: string): Promise<void> {
    const lost = this.pods.filter((pod) => pod.node === node);
    this.#history.note(`fault: ${node} is lost`);
    await Promise.all(lost.map(async (pod) => pod.disconnect()));
    await this.#kubelet.loseNode(node);
  }

  /** Kills the API server. After `whileDown`, starts it, and resolves when it is ready. */
  async restartApiServer(whileDown: () => Promise<unknown> = async () => {}): Promise<void> {
    this.#history.note('fault: the API server is killed');
    await this.plane.killApiServer();
    await whileDown();
    await this.plane.startApiServer();
    this.#history.note('the API server is ready');
  }

  async close(): Promise<void> {
    await this.#kubelet.close();
    await this.plane.close();
  }
}
