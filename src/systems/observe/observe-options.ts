/** Options of `observeCluster`. */
export interface ObserveOptions {
  /**
   * System that the cluster runs. `serf` also stands for Consul, Nomad, Alertmanager, Loki, and
   * others with memberlist.
   */
  readonly system: ObservedSystem;
  /** Nodes to ask, as `host:port`: one is enough, another one replaces it if it fails. */
  readonly nodes: string | readonly string[];
  /** Serf, Consul, Nomad: gossip key in base64. All keys of the keyring, if there are several. */
  readonly key?: string | readonly string[];
  /**
   * Cassandra: `cluster_name`, by default `Test Cluster`. memberlist: label of the cluster, if it
   * has one.
   */
  readonly cluster?: string;
  /** Redis: user of the ACL. Default: `default`. */
  readonly username?: string;
  /** Redis: password of the user. */
  readonly password?: string;
  /**
   * Redis, Cassandra, Loki: encrypts the connections. `true`: with public authorities, without a
   * certificate. Cassandra needs one, because its nodes connect to this process, too.
   */
  readonly tls?: boolean | ObserveTls;
  /**
   * Cassandra: IP address at which the nodes reach this process, with or without a port. Default:
   * the address of this machine on the route to them, and any free port.
   */
  readonly advertise?: string;
  /** Time between two readings, in ms. Default: 1,000. */
  readonly intervalMs?: number;
  /** Longest time for one reading, in ms. Default: 5,000. */
  readonly timeoutMs?: number;
}

/** The systems whose clusters `observeCluster` can read. */
export const OBSERVED_SYSTEMS = ['serf', 'redis-cluster', 'cassandra'] as const;
/** A system whose clusters `observeCluster` can read. */
export type ObservedSystem = (typeof OBSERVED_SYSTEMS)[number];

/** The option `tls` of `observeCluster`. Certificates and keys are PEM text. */
export interface ObserveTls {
  /** Authorities that sign the certificates of the nodes. Default: the public ones. */
  readonly ca?: string;
  /** Certificate of this client, if the nodes require one. */
  readonly cert?: string;
  /** Key of `cert`. */
  readonly key?: string;
  /** Name in the certificates of the nodes. Default: the host name or IP address of each node. */
  readonly servername?: string;
}
