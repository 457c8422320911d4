/** The places where processes use locks: each referee, and voters with DNS. All use namespaces. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { PostgresServer } from '../adapters/postgres-server.ts';
import { API_IP, ControlPlane, NAMESPACE } from '../kubernetes/control-plane.ts';
import { History } from '../recipes/history.ts';
import { blockingRules, BRIDGE_IP, ContainerNetwork } from './container-network.ts';
import { Replicas, type Platform, type Slot } from './replicas.ts';

/** One cluster. Those of a site share its network and its server, and nothing else. */
export interface Application {
  readonly id: string;
  readonly site: Site;
  readonly history: History;
  readonly replicas: Replicas;
  readonly deleteRecord: Setting['deleteRecord'];
}

interface Setting {
  readonly env: NodeJS.ProcessEnv;
  /** Default: a container for each process. */
  readonly platform?: Partial<Platform>;
  /** Deletes the referee's record under the running processes. */
  readonly deleteRecord?: (() => Promise<unknown>) | undefined;
}

export abstract class Site {
  abstract readonly name: SiteName;
  abstract readonly network: ContainerNetwork;
  /** Outside of the checkout, because the path of a socket must be short. */
  readonly folder = mkdtempSync(join(tmpdir(), 'hearsay-test-'));
  readonly #applications: Application[] = [];
  #deployed = 0;

  async open(): Promise<void> {
    await this.network.open();
  }

  /** Prepares a cluster that has never run. `script` is a file of this folder. */
  async deploy(script: string): Promise<Application> {
    const id = `app${++this.#deployed}`;
    mkdirSync(join(this.folder, id));
    const history = new History(join(this.folder, id));
    const { env, platform, deleteRecord } = await this.prepare(id);
    const containers: Platform = {
      add: async (staleMs) => this.network.add(staleMs),
      remove: this.network.remove.bind(this.network),
      close: async () => {},
    };
    const program = { args: [resolve('test/kernel', script)], cwd: process.cwd(), env };
    const replicas = new Replicas({ ...containers, ...platform }, history, program);
    const application = { id, site: this, history, replicas, deleteRecord };
    this.#applications.push(application);
    return application;
  }

  /** Drops the packets from these processes to the referee, until `during` resolves. */
  async cutOff(slots: readonly Slot[], during: () => Promise<void>): Promise<void> {
    const ips = slots.map(({ ip }) => ip);
    await this.network.host.filter(blockingRules(ips, 'drop'), 'input priority 0');
    await during();
    await this.network.host.filter([], 'input priority 0');
  }

  /** Kills the server of the referee, and starts it again after `whileDown`. */
  crash?(whileDown: () => Promise<void>): Promise<void>;

  async close(): Promise<void> {
    await Promise.all(this.#applications.map(async ({ replicas }) => replicas.close()));
    await this.stopServer?.();
    await this.network.close();
    rmSync(this.folder, { recursive: true, force: true });
  }

  protected abstract prepare(id: string): Promise<Setting>;
  protected stopServer?(): Promise<void>;
}

class OneMachine extends Site {
  readonly name = 'one machine';
  readonly network = new ContainerNetwork(this.folder, 'web');

  protected async prepare(id: string): Promise<Setting> {
    const machine = await this.network.add(0);
    const { hostname, ip } = machine;
    const home = join(this.folder, id, 'home');
    const start = machine.start.bind(machine);
    return {
      env: { HEARSAY_ONE_MACHINE: '1', HEARSAY_HOME: home },
      platform: {
        add: async () => ({ hostname, ip, start, block: async () => {} }),
        remove: async () => {},
      },
      deleteRecord: async () => {
        const [cluster] = readdirSync(home);
        const record = readdirSync(join(home, cluster!)).find((name) => name.startsWith('referee'));
        // A removal would fail while the leader writes into the folder.
        renameSync(join(home, cluster!, record!), mkdtempSync(join(this.folder, 'lost-')));
      },
    };
  }
}

export class Postgres extends Site {
  readonly name = 'Postgres';
  readonly network = new ContainerNetwork(this.folder, 'web');
  #server: PostgresServer | undefined;

  /** Each application has the database of its `id`. */
  get server(): PostgresServer {
    return this.#server!;
  }

  override async open(): Promise<void> {
    await super.open();
    this.#server = await PostgresServer.create({ namespace: this.network.host });
  }

  override async crash(whileDown: () => Promise<void>): Promise<void> {
    await this.server.crash();
    await whileDown();
    await this.server.start();
  }

  protected async prepare(id: string): Promise<Setting> {
    const { server } = this;
    await server.run('createdb', id);
    const login = { PGHOST: BRIDGE_IP, PGPORT: `${server.port}`, PGUSER: 'postgres' };
    let deletions = 0;
    return {
      env: { ...newSecret(), ...login, PGDATABASE: id, POSTGRES: 'referee' },
      // Empties the table, and drops it the next time.
      deleteRecord: async () => {
        const verb = deletions++ % 2 === 0 ? 'DELETE FROM' : 'DROP TABLE';
        await server.run('psql', '-d', id, '-c', `${verb} hearsay_processes`);
      },
    };
  }

  protected override async stopServer(): Promise<void> {
    await this.#server?.remove();
  }
}

/** The API server and its rights are real. The containers are not pods, so a test can time them. */
class Kubernetes extends Site {
  readonly name = 'Kubernetes';
  readonly #plane = new ControlPlane(this.folder);
  readonly network = new ContainerNetwork(this.folder, 'web', this.#plane.network);

  override async open(): Promise<void> {
    await this.#plane.start();
    await this.#plane.call('POST', '/api/v1/namespaces', { metadata: { name: NAMESPACE } });
    for (const command of RIGHTS) await this.#plane.kubectl(command.split(' '));
    const token = await this.#plane.kubectl(['create', 'token', 'web', '--duration=24h']);
    const files = { token, 'ca.crt': this.#plane.ca, namespace: NAMESPACE };
    mkdirSync(join(this.folder, 'account'));
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(this.folder, 'account', name), text);
    }
  }

  override async crash(whileDown: () => Promise<void>): Promise<void> {
    await this.#plane.killApiServer();
    await whileDown();
    // On a busy machine, the server gives up on its own start. A kubelet would start it again too.
    await this.#plane.startApiServer().catch(async () => this.#plane.startApiServer());
  }

  protected async prepare(id: string): Promise<Setting> {
    const api = { KUBERNETES_SERVICE_HOST: API_IP, KUBERNETES_SERVICE_PORT: '443' };
    const setup = `mount -t tmpfs none /var/run
      mkdir -p ${ACCOUNT_FOLDER}
      mount --bind ${join(this.folder, 'account')} ${ACCOUNT_FOLDER}`;
    return {
      env: { ...newSecret(), ...api, HEARSAY_REFEREE: `kubernetes:${id}` },
      platform: {
        add: async (staleMs) => {
          const container = await this.network.add(staleMs);
          container.setup = setup;
          return container;
        },
      },
      deleteRecord: async () => this.#plane.kubectl(['delete', 'lease', id, `${id}-locks`]),
    };
  }

  protected override async stopServer(): Promise<void> {
    await this.#plane.close();
  }
}

/** The name lists all containers of the site, so it can have only one application. */
class Dns extends Site {
  readonly name = 'DNS';
  readonly network = new ContainerNetwork(this.folder, 'web');

  protected async prepare(): Promise<Setting> {
    return { env: { ...newSecret(), HEARSAY_JOIN: 'web', HEARSAY_JOIN_STALE: DECLARED_STALE } };
  }
}

export type SiteName = 'one machine' | 'Postgres' | 'Kubernetes' | 'DNS';
export const SITES = { 'one machine': OneMachine, Postgres, Kubernetes, DNS: Dns };

/** Call `open()` next, and `close()` even if that fails. */
export function createSite(name: SiteName): Site {
  return new SITES[name]();
}

function newSecret(): NodeJS.ProcessEnv {
  return { HEARSAY_SECRET: randomBytes(32).toString('base64') };
}

/** Less than in the recipes, so that more partitions outlast the wait for a founding. */
const DECLARED_STALE = '10s';
const ACCOUNT_FOLDER = '/var/run/secrets/kubernetes.io/serviceaccount';
/** The verbs are those of the recipe. */
const RIGHTS = [
  'create serviceaccount web',
  'create role web --verb=get,create,patch --resource=leases',
  `create rolebinding web --role=web --serviceaccount=${NAMESPACE}:web`,
];
