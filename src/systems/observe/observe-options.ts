/** Options for `observeCluster`. */
export interface ObserveOptions {
  /**
   * The system that the cluster runs. Use `serf` for Consul, Nomad, Alertmanager, Loki and other
   * memberlist-based systems too.
   */
  readonly system: ObservedSystem;
  /** Nodes to poll, as `host:port`. One is enough: if it fails later, another member is polled. */
  readonly nodes: string | readonly string[];
  /** Serf, Consul, Nomad: the gossip key in base64. If the keyring has several, pass them all. */
  readonly key?: string | readonly string[];
  /**
   * Cassandra: `cluster_name`, by default `Test Cluster`. memberlist: the cluster's label, if it
   * has one.
   */
  readonly cluster?: string;
  /** Redis: the ACL user. Default: `default`. */
  readonly username?: string;
  /** Redis: the user's password. */
  readonly password?: string;
  /**
   * Redis, Cassandra, Loki: encrypts connections. `true` trusts the public CAs and presents no
   * certificate. Cassandra requires a certificate, because its nodes also connect back to this
   * process.
   */
  readonly tls?: boolean | ObserveTls;
  /**
   * Cassandra: IP address at which the nodes reach this process, with or without a port. Default:
   * the local address used to connect to them, and any free port.
   */
  readonly advertise?: string;
  /** Time between polls, in ms. Default: 1,000. */
  readonly intervalMs?: number;
  /** Timeout for each poll, in ms. Default: 5,000. */
  readonly timeoutMs?: number;
}

/** The systems whose clusters `observeCluster` can read. */
export const OBSERVED_SYSTEMS = ['serf', 'redis-cluster', 'cassandra'] as const;
/** A system whose clusters `observeCluster` can read. */
export type ObservedSystem = (typeof OBSERVED_SYSTEMS)[number];

/** The `tls` option of `observeCluster`. Certificates and keys are PEM strings. */
export interface ObserveTls {
  /** Certificate authorities that sign the nodes' certificates. Default: the public CAs. */
  readonly ca?: string;
  /** Client certificate, if the nodes require one. */
  readonly cert?: string;
  /** Private key for `cert`. */
  readonly key?: string;
  /** Name expected in the nodes' certificates. Default: each node's host name or IP address. */
  readonly servername?: string;
}
