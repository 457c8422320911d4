/** Answers DNS queries about services, over UDP and TCP. It never forwards or recurses. */
import type { RemoteInfo } from 'node:dgram';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import { BoundedMap, HearsayError, isLoopback, ReportLimit } from '../../core/index.ts';
import { printable } from '../../core/printable.ts';
import type { ServiceInstance } from '../../features/services/instance.ts';
import { closeSockets, openSockets, type Sockets } from '../../live/net/sockets.ts';
import type { AgentInfo } from '../client/agent-info.ts';
import { listenError } from '../options/listen-address.ts';
import { hasServer } from '../services/view-limits.ts';
import { isTruncated, readQuery, redirectToTcp, respond } from './dns-messages.ts';
import { udpBytesMaxOf, type Query } from './dns-messages.ts';
import type { DnsSettings } from './dns-options.ts';
import { isServiceLabel, ServiceZone, type Lookup } from './service-zone.ts';
import { TCP_BYTES_MAX, TcpClients } from './tcp-clients.ts';
import { ANSWERS_PER_SECOND, CLIENT_ANSWERS_PER_SECOND } from './udp-limits.ts';
import { udpBytesMaxTo, UdpLimits } from './udp-limits.ts';

interface DnsParts {
  readonly cluster: Cluster;
  readonly logger: Logger;
}

export class DnsServer {
  readonly #sockets: Sockets;
  readonly #domain: string;
  readonly #cluster: Cluster;
  readonly #logger: Logger;
  readonly #zone: ServiceZone;
  readonly #tcp = new TcpClients((message, ip) => this.#handleTcp(message, ip));
  readonly #limits = new UdpLimits();
  readonly #limitWarnings = new ReportLimit(WARNING_MS);
  readonly #domainWarnings = new ReportLimit();
  readonly #problemWarnings = new ReportLimit(WARNING_MS);
  readonly #truncationWarnings = new ReportLimit(WARNING_MS);
  /** Truncated answers that each client has got since its last query over TCP. */
  readonly #truncated = new BoundedMap<string, number>(TRUNCATED_CLIENTS_MAX);
  /** Services with a warning about their name. */
  readonly #misnamed = new Set<string>();
  readonly #counts = { answered: 0, malformed: 0, rateLimited: 0 };
  #closed: Promise<void> | undefined;

  /** @throws HearsayError PORT_IN_USE or ADDRESS_UNAVAILABLE */
  static async open(settings: DnsSettings, parts: DnsParts): Promise<DnsServer> {
    const { domain, host, port } = settings;
    const sockets = await openSockets([{ ip: host, port }]).catch((error: unknown) => {
      throw error instanceof HearsayError
        ? listenError('serveDns', error.cause as Error, settings)
        : error;
    });
    if (!isLoopback(host))
      parts.logger.warn('anyone on the network can look up services, because DNS has no tokens');
    return new DnsServer(sockets, domain, parts);
  }

  private constructor(sockets: Sockets, domain: string, parts: DnsParts) {
    this.#sockets = sockets;
    this.#domain = domain;
    this.#cluster = parts.cluster;
    this.#logger = parts.logger;
    this.#zone = new ServiceZone(parts.cluster, domain);
    // Their errors concern single packets and connections.
    sockets.udp[0]!.on('error', () => {}).on('message', (...args) => this.#handleUdp(...args));
    sockets.tcp[0]!.on('error', () => {}).on('connection', (socket) => this.#tcp.accept(socket));
    parts.cluster.services.on('service-healthy', ({ instance }) => this.#checkName(instance));
  }

  get info(): NonNullable<AgentInfo['dns']> {
    return { address: this.#sockets.places[0]!, domain: this.#domain, ...this.#counts };
  }

  async close(): Promise<void> {
    this.#tcp.closeAll();
    await (this.#closed ??= closeSockets(this.#sockets));
  }

  #handleUdp(message: Buffer, { address, port }: RemoteInfo): void {
    const query = this.#read(message);
    // Only a forged packet has port 0, and sending to it would throw.
    const response = query && port !== 0 && this.#udpResponse(query, address);
    if (!response) return;
    this.#sockets.udp[0]!.send(response, port, address);
    if (isTruncated(response)) this.#noteTruncation(address);
  }

  /** HAProxy never retries over TCP, and silently uses the servers that fit. */
  #noteTruncation(ip: string): void {
    const count = (this.#truncated.get(ip) ?? 0) + 1;
    this.#truncated.setNewest(ip, count);
    if (count !== TRUNCATED_ANSWERS_MAX || this.#truncationWarnings.add(performance.now()) === 0)
      return;
    this.#logger.warn(
      `${ip} keeps getting truncated DNS answers without retrying over TCP, so it may miss ` +
        'servers: in HAProxy, use `nameserver agent tcp@ADDRESS`, and raise accepted_payload_size',
    );
  }

  #udpResponse(query: Query, ip: string): Buffer | undefined {
    const now = performance.now();
    const decision = isLoopback(ip) ? 'answer' : this.#limits.decide(now, ip);
    if (decision === 'answer')
      return this.#respond(query, Math.min(udpBytesMaxOf(query), udpBytesMaxTo(ip)));
    this.#counts.rateLimited++;
    if (this.#limitWarnings.add(now) > 0) {
      this.#logger.warn(
        `DNS queries from ${ip} exceed the UDP rate limit (${CLIENT_ANSWERS_PER_SECOND} a ` +
          `second per client, ${ANSWERS_PER_SECOND} in total): use TCP, or a local daemon`,
      );
    }
    return decision === 'redirect' ? redirectToTcp(query) : undefined;
  }

  #handleTcp(message: Buffer, ip: string): Buffer | undefined {
    this.#truncated.delete(ip);
    const query = this.#read(message);
    return query && this.#respond(query, TCP_BYTES_MAX);
  }

  #read(message: Buffer): Query | undefined {
    const query = readQuery(message);
    if (query?.question === undefined) this.#counts.malformed++;
    return query;
  }

  #respond(query: Query, bytesMax: number): Buffer {
    if (query.question !== undefined) this.#counts.answered++;
    return respond(query, (name, type) => this.#lookUp(name, type), bytesMax);
  }

  /** A proxy can't tell why its query has failed, so this logs the cause. */
  #lookUp(name: string, type: string): Lookup {
    const lookup = this.#zone.lookUp(name, type);
    const { problem } = lookup;
    if (problem !== undefined && this.#problemWarnings.add(performance.now(), problem) > 0)
      this.#logger.warn(problem);
    const domain = lookup.rcode === 'REFUSED' && /\.service\.([\w.-]+)$/.exec(name)?.[1];
    if (domain && this.#domainWarnings.isFirst()) {
      this.#logger.warn(
        `refused a DNS query for a service in the domain ${domain}, because this daemon serves ` +
          `${this.#domain}: change the query, or set --serve-dns-domain`,
      );
    }
    return lookup;
  }

  #checkName(instance: ServiceInstance): void {
    const { service } = instance;
    if (
      isServiceLabel(service) ||
      this.#misnamed.has(service) ||
      !hasServer(this.#cluster, instance)
    )
      return;
    if (this.#misnamed.size >= NAME_WARNINGS_MAX) return;
    this.#misnamed.add(service);
    this.#logger.warn(
      `the service ${printable(JSON.stringify(service))} is not in DNS: use a name of up to 63 ` +
        'lower-case letters, digits, and inner hyphens or underscores',
    );
  }
}

const WARNING_MS = 3_600_000;
/** Enough for parallel lookups that have yet to open their connections. */
const TRUNCATED_ANSWERS_MAX = 10;
/** Bounds the memory that forged addresses can take. */
const TRUNCATED_CLIENTS_MAX = 256;
/** A program that generates names would otherwise fill the log. */
const NAME_WARNINGS_MAX = 10;
