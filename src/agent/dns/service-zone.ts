/**
 * The DNS records of the healthy service instances. The names follow Consul's, so that existing
 * proxy configurations keep working:
 *
 * | name                        | records                                         |
 * | --------------------------- | ----------------------------------------------- |
 * | `NAME.service.DOMAIN`       | A, AAAA and SRV                                 |
 * | `_NAME._tcp.service.DOMAIN` | the same, in the form that HAProxy needs for SRV |
 * | `_NAME._tcp.DOMAIN`         | the same                                        |
 * | `7f000001.addr.DOMAIN`      | A or AAAA, for the target of an SRV record      |
 */
import type { Answer, StringAnswer } from 'dns-packet';
import type { Cluster } from '../../cluster/cluster.ts';
import { parseIp } from '../../core/bytes/address.ts';
import { formatAddress, ipOf } from '../../core/index.ts';
import type { ServiceInstance } from '../../features/services/instance.ts';
import { hasServer, knownInstances, viewDoubt } from '../services/view-limits.ts';
import { srvWeights } from './srv-weights.ts';

export interface Lookup {
  readonly rcode: 'NOERROR' | 'SERVFAIL' | 'NXDOMAIN' | 'REFUSED';
  readonly answers?: readonly Answer[];
  /** Addresses of the SRV targets. */
  readonly additionals?: readonly Answer[];
  /** The SOA record of an answer without records. */
  readonly authorities?: readonly Answer[];
  /** Cause of a SERVFAIL that lasts until the operator acts, and what to do. */
  readonly problem?: string;
}

/** Where an SRV record points. */
interface Target {
  readonly name: string;
  /** Undefined for a host name, because this server resolves nothing. */
  readonly record?: StringAnswer;
}

export class ServiceZone {
  readonly #cluster: Cluster;
  readonly #domain: string;
  /** Instances are immutable. Null for those that DNS doesn't list. */
  readonly #targets = new WeakMap<ServiceInstance, Target | null>();
  /** Those of all services. Undefined after a change, until the next query for one. */
  #addresses: Map<string, StringAnswer> | undefined;
  /** Names of the services that DNS can't list, in lower case. Cached like the addresses. */
  #misnamed: Set<string> | undefined;
  /** Where lists begin, so that truncated answers are stable but differ between agents. */
  readonly #start = Math.random();

  constructor(cluster: Cluster, domain: string) {
    this.#cluster = cluster;
    this.#domain = domain;
    cluster.services.onChange(() => (this.#addresses = this.#misnamed = undefined));
  }

  /** The records repeat `name` as it was asked, because some resolvers randomize its case. */
  lookUp(name: string, type: string): Lookup {
    const lookup = this.#find(name, type);
    const isNegative = ['NOERROR', 'NXDOMAIN'].includes(lookup.rcode) && !lookup.answers?.length;
    return isNegative ? { ...lookup, authorities: [soaOf(this.#domain)] } : lookup;
  }

  #find(name: string, type: string): Lookup {
    const lowerCase = lowerCaseOf(name);
    if (!`.${lowerCase}`.endsWith(`.${this.#domain}`)) return { rcode: 'REFUSED' };
    const relative = lowerCase.slice(0, -this.#domain.length);
    if (relative === '' && (type === 'SOA' || type === 'ANY'))
      return { rcode: 'NOERROR', answers: [{ ...soaOf(this.#domain), name }] };
    if (PARENT_NAME.test(relative)) return { rcode: 'NOERROR' };
    if (ADDRESS_NAME.test(relative)) return this.#lookUpAddress(name, type, lowerCase);
    const [, prefixed, plain] = SERVICE_NAME.exec(relative) ?? [];
    const service = prefixed ?? plain ?? '';
    const lookup: Lookup = isServiceLabel(service)
      ? this.#lookUpService(name, type, service)
      : { rcode: 'NXDOMAIN' };
    const exists = lookup.rcode === 'NXDOMAIN' && this.#isMisnamed(service);
    return exists ? { rcode: 'SERVFAIL' } : lookup;
  }

  #isMisnamed(lowerCase: string): boolean {
    this.#misnamed ??= new Set(
      this.#cluster.services
        .all()
        .filter((each) => !isServiceLabel(each.service) && this.#takesTraffic(each))
        .map(({ service }) => lowerCaseOf(service)),
    );
    return this.#misnamed.has(lowerCase);
  }

  #lookUpService(name: string, type: string, service: string): Lookup {
    const known = knownInstances(this.#cluster, this.#cluster.services.list(service));
    const listed = known.filter((each) => this.#targetOf(each));
    if (listed.length === 0) return this.#notFound();
    if (ADDRESS_TYPES.includes(type) && listed.some((each) => !this.#targetOf(each)!.record)) {
      const problem =
        `DNS can't list the addresses of the service ${service}, because an instance has a ` +
        'host name: offer its IP address, or ask for SRV records';
      return { rcode: 'SERVFAIL', problem };
    }
    const instances = [...listed.splice(Math.floor(this.#start * listed.length)), ...listed];
    const addresses = [...this.#addressesOf(instances).values()];
    if (type !== 'SRV') return { rcode: 'NOERROR', answers: renamed(addresses, name, type) };
    const weights = srvWeights(instances.map(({ weight }) => weight));
    const answers = instances.map((each, i): Answer => {
      const weight = weights[i]!;
      const data = { priority: 1, weight, port: each.port, target: this.#targetOf(each)!.name };
      return { name, type, data };
    });
    return { rcode: 'NOERROR', answers, additionals: addresses };
  }

  /** Decoding the label instead would let anyone point a name in this domain at any address. */
  #lookUpAddress(name: string, type: string, lowerCase: string): Lookup {
    this.#addresses ??= this.#addressesOf(this.#cluster.services.all());
    const record = this.#addresses.get(lowerCase);
    if (record === undefined) return this.#notFound();
    return { rcode: 'NOERROR', answers: renamed([record], name, type) };
  }

  /** Returns the A and AAAA records by the name of their target. */
  #addressesOf(instances: readonly ServiceInstance[]): Map<string, StringAnswer> {
    const addresses = new Map<string, StringAnswer>();
    for (const instance of instances) {
      const record = this.#targetOf(instance)?.record;
      if (record !== undefined) addresses.set(record.name, record);
    }
    return addresses;
  }

  /** Proxies drop their servers after NXDOMAIN, but can keep them after SERVFAIL. */
  #notFound(): Lookup {
    return { rcode: viewDoubt(this.#cluster) === undefined ? 'NXDOMAIN' : 'SERVFAIL' };
  }

  #targetOf(instance: ServiceInstance): Target | null {
    let target = this.#targets.get(instance);
    if (target === undefined) {
      const { host, service } = instance;
      const isListed = isServiceLabel(service) && this.#takesTraffic(instance);
      this.#targets.set(instance, (target = isListed ? targetOf(host, this.#domain) : null));
    }
    return target;
  }

  #takesTraffic(instance: ServiceInstance): boolean {
    return instance.isHealthy && instance.weight > 0 && hasServer(this.#cluster, instance);
  }
}

/** True for a service name that DNS can list. Unlike a host name, it may have underscores. */
export function isServiceLabel(service: string): boolean {
  return /^(?![_-])[a-z\d_-]{1,63}(?<!-)$/.test(service);
}

/** `toLowerCase` alone would also map the Kelvin sign to k. */
function lowerCaseOf(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
}

function targetOf(host: string, domain: string): Target | null {
  const bytes = parseIp(host);
  if (bytes === undefined) return HOST_NAME.test(host) ? { name: host } : null;
  const name = `${Buffer.from(bytes).toString('hex')}.addr.${domain}`;
  const data = ipOf(formatAddress(host, 1)!);
  return { name, record: { name, type: bytes.length === 4 ? 'A' : 'AAAA', data } };
}

/** Its `minimum` of 0 keeps resolvers from caching a negative answer (RFC 2308). */
function soaOf(domain: string): Answer {
  const times = { refresh: 3600, retry: 600, expire: 86_400, minimum: 0 };
  const data = { mname: domain, rname: `hostmaster.${domain}`, serial: 1, ...times };
  return { name: domain, type: 'SOA', data };
}

/** Without records of this type, the answer is an empty NOERROR, which nginx requires. */
function renamed(records: readonly StringAnswer[], name: string, type: string): Answer[] {
  return records
    .filter((record) => record.type === type || type === 'ANY')
    .map((record) => ({ ...record, name }));
}

/** These have no records but must exist, because resolvers ask for each level (RFC 9156). */
const PARENT_NAME = /^(?:addr\.|(?:_tcp\.)?(?:service\.)?)$/;
const ADDRESS_NAME = /^(?:[\da-f]{8}|[\da-f]{32})\.addr\.$/;
const SERVICE_NAME = /^(?:_(.+)\._tcp(?:\.service)?|(.+)\.service)\.$/;
const ADDRESS_TYPES = ['A', 'AAAA', 'ANY'];
/** An offer's host may have empty or long labels, which DNS can't encode. */
const HOST_NAME = /^(?:[\w-]{1,63}(?:\.|$))+$/;
