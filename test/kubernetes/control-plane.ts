/**
 * The real control plane of Kubernetes, with RBAC and CoreDNS, in a network namespace of its own.
 * Pods attach to its bridge, which has no route out.
 */
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { ClientRequestArgs, IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'node:tls';
import { Gateway } from '../kernel/gateway.ts';
import { Namespace } from '../kernel/namespace.ts';
import { TlsAuthority } from '../live/security/tls-authority.ts';
import type { AppProcess } from '../support/app-process.ts';

export const TOOLS = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kubectl',
  'coredns',
  'openssl',
  'setpriv',
];
/** Address of the bridge and of CoreDNS. */
export const BRIDGE_IP = '10.1.0.1';
/** Address of the Service `kubernetes`. */
export const API_IP = '10.96.0.1';
/** Namespace of Kubernetes for the application. */
export const NAMESPACE = 'shop';

export class ControlPlane {
  readonly network = new Namespace();
  /** Certificate of the authority, for pods. */
  readonly ca: string;
  readonly #folder: string;
  readonly #token = randomUUID();
  readonly #processes: AppProcess[] = [];
  readonly #agent = new Agent({ keepAlive: true });
  #gateway: Gateway | undefined;
  #apiServer: AppProcess | undefined;

  constructor(folder: string) {
    this.#folder = folder;
    const { cert, key, ca } = new TlsAuthority(folder).issueFor(API_IP);
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
    const cluster = { server: `https://${API_IP}`, 'certificate-authority': 'ca.crt' };
    const files = {
      'server.crt': cert,
      'server.key': key,
      'ca.crt': ca,
      'accounts.key': privateKey.export({ type: 'sec1', format: 'pem' }),
      'tokens.csv': `${this.#token},admin,admin,system:masters\n`,
      Corefile: '. {\nkubernetes cluster.local {\nkubeconfig kubeconfig\n}\ncache 30\n}\n',
      kubeconfig: JSON.stringify({
        clusters: [{ name: 'test', cluster }],
        users: [{ name: 'admin', user: { token: this.#token } }],
        contexts: [
          { name: 'test', context: { cluster: 'test', user: 'admin', namespace: NAMESPACE } },
        ],
        'current-context': 'test',
      }),
    };
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
    this.ca = ca;
  }

  get gateway(): Gateway {
    return this.#gateway!;
  }

  async start(): Promise<void> {
    await this.network.created();
    await this.network.sh(`ip link set lo up
      ip link add bridge0 address 02:00:00:00:00:01 up type bridge
      ip address add ${BRIDGE_IP}/16 dev bridge0
      ip address add ${API_IP}/32 dev bridge0`);
    this.#gateway = new Gateway(this.network, this.#folder);
    // The test checks the certificate too, because it has the authority.
    this.#agent.createConnection = (target: ClientRequestArgs) =>
      connect({ socket: this.gateway.connect(target), host: API_IP, ca: this.ca });
    this.#start('etcd', '--data-dir=etcd', '--unsafe-no-fsync', '--log-level=error');
    await this.gateway.started();
    await this.startApiServer();
    this.#start('kube-controller-manager', ...CLIENT_FLAGS, ...CONTROLLER_FLAGS);
    this.#start('kube-scheduler', ...CLIENT_FLAGS);
    this.#start('coredns');
  }

  /** Resolves when it is ready. */
  async startApiServer(): Promise<void> {
    const server = this.#start('kube-apiserver', ...SERVER_FLAGS);
    this.#apiServer = server;
    while ((await this.#send('GET', '/readyz').catch(() => undefined))?.status !== 200) {
      if (server.child.exitCode !== null) throw new Error(server.lines.slice(-10).join('\n'));
      await sleep(200);
    }
  }

  async killApiServer(): Promise<void> {
    await this.#apiServer?.kill();
  }

  /** Runs `kubectl` as the administrator. Resolves with its output, and rejects if it fails. */
  async kubectl(args: readonly string[], input = ''): Promise<string> {
    const command = this.#start('kubectl', '--kubeconfig=kubeconfig', '--cache-dir=cache', ...args);
    command.child.stdin.on('error', () => {}).end(input);
    const code = await command.ended();
    const output = command.lines.join('\n');
    if (code !== 0) throw new Error(`failed: kubectl ${args.join(' ')}\n${output}`);
    return output;
  }

  /** Calls the API as the administrator, without the cost of a process. */
  async call<T>(method: string, path: string, body?: object): Promise<T> {
    const { status, answer } = await this.#send(method, path, body);
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${answer}`);
    return JSON.parse(answer) as T;
  }

  async close(): Promise<void> {
    this.#agent.destroy();
    await Promise.all([...this.#processes, this.#gateway].map(async (each) => each?.kill()));
    await this.network.close();
  }

  async #send(method: string, path: string, body?: object) {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const content = JSON.stringify(body) ?? '';
    const headers = {
      authorization: `Bearer ${this.#token}`,
      'content-type': type,
      'content-length': Buffer.byteLength(content),
    };
    const sent = request({ host: API_IP, method, path, headers, agent: this.#agent });
    sent.on('error', () => {}).end(content);
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    return { status: response.statusCode!, answer: await text(response) };
  }

  #start(...command: string[]): AppProcess {
    const started = this.network.start(command, { cwd: this.#folder, env: { HOME: this.#folder } });
    this.#processes.push(started);
    return started;
  }
}

const SERVER_FLAGS = [
  '--etcd-servers=http://127.0.0.1:2379',
  '--secure-port=443',
  `--advertise-address=${BRIDGE_IP}`,
  '--service-cluster-ip-range=10.96.0.0/16',
  '--tls-cert-file=server.crt',
  '--tls-private-key-file=server.key',
  '--token-auth-file=tokens.csv',
  '--authorization-mode=RBAC',
  '--service-account-issuer=https://kubernetes.default.svc',
  '--service-account-key-file=accounts.key',
  '--service-account-signing-key-file=accounts.key',
  // The default is five minutes.
  '--default-unreachable-toleration-seconds=1',
];
const CLIENT_FLAGS = ['--kubeconfig=kubeconfig', '--leader-elect=false', '--secure-port=0'];
const CONTROLLER_FLAGS = [
  // The stand-in for the kubelet sends no heartbeats. It reports a lost node itself.
  '--node-monitor-grace-period=24h',
  '--node-monitor-period=1s',
  // The others cost time at each start, and have nothing to do here.
  `--controllers=${[
    'deployment',
    'replicaset',
    'endpointslice',
    'garbagecollector',
    'nodelifecycle',
    'serviceaccount',
    'taint-eviction-controller',
  ].join()}`,
];
