import type { Server } from 'node:http';
import type { Hono } from 'hono';
import { SILENT } from '../core/logger.ts';
import type { Closed } from '../cluster/events/events.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Json } from '../features/kit/content.ts';
import { grantInfo } from '../live/identity/grant-text.ts';
import { LiveCluster } from '../live/live-cluster.ts';
import type { Impairments } from '../live/net/impairments.ts';
import { listZones } from '../cluster/list-zones.ts';
import type { Discovery } from '../live/discovery/discover.ts';
import type { HearsayClient } from './client/hearsay-client.ts';
import { english } from './client/status/english.ts';
import { findings } from './client/status/findings.ts';
import { agentStatus } from './membership/agent-status.ts';
import { memoryClient } from './control/memory-client.ts';
import { controlServer } from './control/control-server.ts';
import { ControlSocket } from './control/control-socket.ts';
import type { AgentInfo } from './client/agent-info.ts';
import { joinOptionsOf, type AgentOptions } from './options/agent-options.ts';
import { dnsSettings } from './dns/dns-options.ts';
import type { DnsServer } from './dns/dns-server.ts';
import { EventHooks } from './hooks/event-hooks.ts';
import { ClientLimits } from './http/client-limits.ts';
import { exposureOf, httpSettings, type HttpSettings } from './http/http-options.ts';
import { HttpServer } from './http/http-server.ts';
import { ClientLocks } from './locks/client-locks.ts';
import { Reloader, type ReloadedOptions } from './options/reload.ts';
import type { AgentParts, ApiEnv } from './api/route.ts';
import { socketPaths } from './control/socket-path.ts';
import { ConfiguredServices } from './services/configured-services.ts';
import { RegisteredServices } from './services/registered-services.ts';
import { isGuest } from '../membership/members/guest.ts';
import type { Credential } from '../live/user-credentials.ts';
import { version } from '../live/version.ts';

/** Node with a control socket, an HTTP API and a DNS server. They answer even while it joins. */
export class Agent {
  readonly cluster: Cluster;
  readonly #liveCluster: LiveCluster;
  readonly #eventCommands: EventHooks;
  readonly #reloader: Reloader;
  readonly #parts: AgentParts;
  #routes: Hono<ApiEnv> | undefined;
  readonly #clients = new ClientLimits();
  #socket: ControlSocket | undefined;
  #http: HttpServer | undefined;
  #httpSettings: HttpSettings | undefined;
  #dns: DnsServer | undefined;
  readonly #isGuest: boolean;
  readonly #startedMs = performance.now();

  /**
   * Opens the control socket and the HTTP API, then joins the cluster. If it rejects, everything is
   * closed.
   *
   * @throws HearsayError like `joinCluster`, also SOCKET_TAKEN or SOCKET_UNUSABLE
   */
  static async start(options: AgentOptions, discovery?: Discovery): Promise<Agent> {
    const agent = await Agent.open(options, discovery);
    try {
      await agent.cluster.join({ signal: options.signal });
    } catch (error) {
      await agent.close();
      throw error;
    }
    return agent;
  }

  /**
   * Opens only the control socket and the HTTP API. `POST /v1/join` then starts the node.
   *
   * @param discovery finds the processes of an application. A guest has no control socket.
   */
  static async open(options: AgentOptions, discovery?: Discovery): Promise<Agent> {
    const agent = new Agent(options, discovery);
    try {
      if (!agent.#isGuest) await agent.#openSocket(options);
      await agent.#openHttp(options);
      await agent.#openDns(options);
    } catch (error) {
      await agent.close();
      throw error;
    }
    return agent;
  }

  private constructor(options: AgentOptions, discovery: Discovery | undefined) {
    this.#isGuest = discovery !== undefined && isGuest({ tags: options.tags ?? {} });
    this.#liveCluster = new LiveCluster(
      { ...joinOptionsOf(options), referee: discovery?.options.referee },
      discovery,
      'if-seed',
    );
    this.cluster = this.#liveCluster.cluster;
    if (!this.#isGuest) this.cluster.answer('info', () => this.#shortInfo());
    const { logger = SILENT } = this.#liveCluster.options;
    this.#eventCommands = new EventHooks(options.on ?? {}, {
      cluster: this.cluster,
      logger,
      socket: () => this.socket,
      summary: () => this.summary(),
    });
    const registered = new RegisteredServices(this.cluster, logger);
    const services = new ConfiguredServices(this.cluster, registered);
    services.prepare(options.services)();
    this.#reloader = new Reloader({
      cluster: this.cluster,
      keys: this.#liveCluster.keys,
      credentials: this.#liveCluster.credentials,
      eventCommands: this.#eventCommands,
      services,
      options,
      http: {
        settings: () => this.#httpSettings,
        use: (settings) => this.#useHttpSettings(settings),
      },
    });
    this.#parts = {
      cluster: this.cluster,
      history: this.#liveCluster.history,
      impairments: this.#liveCluster.impairments,
      keys: this.#liveCluster.keys,
      locks: new ClientLocks(this.cluster),
      registered,
      logger,
      info: () => this.info(),
    };
  }

  get impairments(): Impairments {
    return this.#liveCluster.impairments;
  }

  /** Path of the control socket. */
  get socket(): string {
    return this.#socket?.path ?? '';
  }

  /** URL of the HTTP API; undefined without the option `http`. */
  get url(): string | undefined {
    return this.#http?.url;
  }

  /** Admin token of the HTTP API, unless the options have tokens or `insecure`. */
  get generatedToken(): Credential | undefined {
    return this.#httpSettings?.generatedToken;
  }

  /**
   * Applies changed options. Returns those that need a restart.
   *
   * @throws HearsayError if an option is wrong, and nothing changes
   */
  reload(options: AgentOptions): ReloadedOptions {
    return this.#reloader.apply(options);
  }

  /** Returns the headline of `hearsay status`. */
  summary(): string {
    const status = agentStatus(this.cluster, this.#liveCluster.history);
    const [{ level, text }, next] = findings(status);
    if (status.verdict === 'cut-off' && next !== undefined) return `${text} ${next.text}`;
    // Otherwise, an alert about members that restarted quickly would only say that all is well.
    const hasRecovered = level === 'ok' && status.recovered.count > 0;
    return hasRecovered ? `${text} ${english.recovered(status.recovered)}` : text;
  }

  info(): AgentInfo {
    const { cluster } = this;
    const { options, counters, impairments } = this.#liveCluster;
    const { grant, tls } = this.#liveCluster.credentials;
    const httpsEndMs = this.#http?.expiresMs;
    const { phase } = cluster;
    const self = phase === 'running' || phase === 'leaving' ? cluster.self : undefined;
    const zone = (self ?? options).tags['zone'] ?? null;
    return {
      name: options.name,
      cluster: options.cluster,
      ...(this.#isGuest && { isGuest: true }),
      phase,
      address: self?.address ?? null,
      nodeId: self?.nodeId ?? null,
      start: self?.start ?? null,
      members: cluster.members.size,
      health: self === undefined ? 0 : cluster.health,
      quality: self?.quality ?? null,
      isReady: cluster.isReady,
      troubles: cluster.troubles,
      zone,
      ...(options.tuning?.zones === true
        ? listZones(cluster, zone)
        : { zones: null, zonesOmitted: 0 }),
      locks: cluster.lockStatus,
      load: self === undefined ? null : cluster.load,
      checksum: self === undefined ? 0 : cluster.checksum,
      dataDir: this.#liveCluster.dataDir?.info ?? null,
      now: Date.now(),
      uptimeMs: Math.round(performance.now() - this.#startedMs),
      rssBytes: process.memoryUsage.rss(),
      pid: process.pid,
      version,
      http: this.url ?? null,
      identity: grant === undefined ? null : grantInfo(grant),
      tls: tls === undefined ? null : { expires: tls.expiresMs },
      compress: options.compress ?? false,
      https: httpsEndMs === undefined ? null : { expires: httpsEndMs },
      dns: this.#dns?.info ?? null,
      impairments: impairments.settings ?? null,
      handlers: this.#eventCommands.counts,
      protocol: self === undefined ? null : cluster.counters().protocol,
      counters,
    };
  }

  /** Resolves when the node has left or stopped and the control socket is closed. */
  async ended(): Promise<Closed> {
    const closed = await this.cluster.closed;
    this.#eventCommands.stop();
    await this.close();
    return closed;
  }

  /** Returns a client for code in the process of this agent. */
  client(): HearsayClient {
    return memoryClient(this.#controlServer());
  }

  /** Closes the control socket, the HTTP API and the DNS server. */
  async close(): Promise<void> {
    await Promise.all([this.#socket?.close(), this.#http?.close(), this.#dns?.close()]);
  }

  /** The routes and their schemas take long to build, and many agents never get a request. */
  async #api(): Promise<Hono<ApiEnv>> {
    const { serveRoutes } = await import('./api/serve-routes.ts');
    return (this.#routes ??= serveRoutes(this.#parts));
  }

  #controlServer(): Server {
    return controlServer(() => this.#api(), this.#parts.logger);
  }

  /** Answer to the query `info`. A part of {@link info}, because answers are small. */
  #shortInfo(): Json {
    const { name, address, nodeId, start, members, health, uptimeMs, rssBytes, pid, version } =
      this.info();
    return { name, version, uptimeMs, health, members, address, nodeId, start, rssBytes, pid };
  }

  async #openSocket(options: AgentOptions): Promise<void> {
    const { name, socket } = options;
    // Wrong options come before a taken socket.
    httpSettings(options);
    dnsSettings(options);
    const { logger = SILENT } = this.#liveCluster.options;
    const paths = socket === undefined ? socketPaths(name) : [socket];
    this.#socket = await ControlSocket.open({ server: this.#controlServer(), paths, logger });
  }

  async #openHttp(options: AgentOptions): Promise<void> {
    const settings = httpSettings(options);
    if (settings === undefined) return;
    const { httpApp } = await import('./http/http-app.ts');
    const { isVital } = await import('./api/serve-routes.ts');
    const app = httpApp({
      api: await this.#api(),
      isVital,
      settings: () => this.#httpSettings ?? settings,
      clients: this.#clients,
    });
    this.#http = await HttpServer.open(settings, app.fetch, this.#clients.connections);
    this.#httpSettings = settings;
    const exposure = exposureOf(settings);
    if (exposure !== undefined) this.#liveCluster.options.logger?.warn(exposure);
  }

  async #openDns(options: AgentOptions): Promise<void> {
    const settings = dnsSettings(options);
    if (settings === undefined) return;
    const { DnsServer } = await import('./dns/dns-server.ts');
    this.#dns = await DnsServer.open(settings, this.#parts);
  }

  #useHttpSettings(settings: HttpSettings): void {
    this.#http?.renewCertificate(settings);
    this.#httpSettings = settings;
    this.#clients.closeRevokedStreams();
  }
}
