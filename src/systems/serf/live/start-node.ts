/** Checks that a Serf cluster can take this node, and then joins it. */
import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  HearsayError,
  familyOf,
  formatAddress,
  ipOf,
  isLoopback,
  parseHostPort,
} from '../../../core/index.ts';
import type { Address, HostPort } from '../../../core/index.ts';
import {
  isOwnIp,
  isWildcard,
  reachableIp,
  routeIp,
  sourceIp,
} from '../../../live/net/interface-address.ts';
import { codeOf } from '../../../live/net/error-code.ts';
import { closeSockets, openSockets } from '../../../live/net/sockets.ts';
import { askInTurn } from '../../observe/ask-in-turn.ts';
import { serfConfig } from '../config.ts';
import { SerfKeyring } from './keyring.ts';
import { readState } from './read-members.ts';
import { SerfHost } from './serf-host.ts';
import { SerfType, traitsOf } from './serf-messages.ts';
import { metaOf, SerfNode } from './serf-node.ts';
import type { ClusterSecrets, MemberlistMessage, WireMember } from './stream-decoder.ts';
import { decodeTags } from './tags.ts';
import { isLive } from '../member-list.ts';

export interface CheckedSerfOptions {
  readonly name: string;
  readonly seeds: readonly HostPort[];
  readonly bind: HostPort;
  readonly advertise: Address | undefined;
  readonly secrets: ClusterSecrets;
  readonly tags: Readonly<Record<string, string>>;
  readonly joinTimeoutMs: number;
}

/** Resolves when a seed lists the node, and the node has the members and clocks of the cluster. */
export async function startNode(given: CheckedSerfOptions): Promise<SerfNode> {
  const options = { ...given, secrets: new SerfKeyring(given.secrets) };
  const { bind, name, secrets, tags } = options;
  const { tcp, udp, places } = await openSockets([{ ip: bind.host, port: bind.port }]);
  const place = places[0]!;
  const attempt = { ...options, place, endMs: performance.now() + options.joinTimeoutMs };
  let host: SerfHost | undefined;
  try {
    const state = await readSeed(attempt);
    checkProgram(state);
    const live = state.members.filter(isLive).flatMap((member) => member.address || []);
    const address = await advertisedAddress(place, options.advertise, live);
    checkName(state.members, name, address);
    const traits = ownTraits(state.members, name, address);
    const seeds = live.filter((each) => each !== address).slice(0, SEEDS_MAX);
    const config = serfConfig({ name, seeds, meta: metaOf(tags, traits) });
    host = new SerfHost({ config, secrets, udp: udp[0]!, tcp: tcp[0]!, place, address });
    const node = new SerfNode(host, name, address, traits);
    host.start();
    await waitUntilListed(attempt, node);
    return node;
  } catch (error) {
    await (host === undefined ? closeSockets({ tcp, udp }) : host.stop());
    throw error;
  }
}

interface JoinAttempt extends CheckedSerfOptions {
  /** Address of the sockets. */
  readonly place: Address;
  readonly endMs: number;
}

/** Tries until the deadline while no seed answers, because a seed or a sidecar may start late. */
async function readSeed({ endMs, place, secrets, seeds }: JoinAttempt): Promise<MemberlistMessage> {
  const ask = async (seed: HostPort, timeoutMs: number): Promise<MemberlistMessage> => {
    // A name counts as a member on another machine, in the IP family of the sockets.
    const from = sourceIp([place], formatAddress(seed.host, seed.port) ?? place);
    const isUsable = from !== undefined && (isIP(seed.host) > 0 || !isLoopback(from));
    return readState(seed, { secrets, timeoutMs, from: isUsable ? from : undefined });
  };
  for (;;) {
    try {
      return await askInTurn(seeds, [], Math.max(RETRY_MS, endMs - performance.now()), ask);
    } catch (error) {
      if (codeOf(error) !== 'NO_ANSWER' || performance.now() + RETRY_MS > endMs) throw error;
    }
    await sleep(RETRY_MS);
  }
}

/** @throws HearsayError NAME_TAKEN or JOIN_TIMEOUT */
async function waitUntilListed(attempt: JoinAttempt, node: SerfNode): Promise<void> {
  const { address, name } = node;
  for (;;) {
    const { members } = await readSeed(attempt);
    checkName(members, name, address);
    const listed = members.find((member) => member.name === name);
    // The seed may list an earlier instance. Events would be too old without the cluster's clocks.
    const hasClocks = node.members.length > 1;
    if (listed !== undefined && isLive(listed) && hasClocks) return;
    if (performance.now() > attempt.endMs) {
      const text = `${name} did not join within ${attempt.joinTimeoutMs} ms`;
      throw new HearsayError('JOIN_TIMEOUT', `${text}: ${timeoutCause(node, listed)}`);
    }
    await sleep(POLL_MS);
  }
}

function timeoutCause(node: SerfNode, listed: WireMember | undefined): string {
  if (node.members.length === 1)
    return 'the members are not responding at their advertised addresses';
  if (listed === undefined || listed.address === node.address) return 'the seeds do not list it';
  return `a failed member at ${listed.address} holds this name for a minute: try again after that`;
}

/** Each seed gets the whole member list. */
const SEEDS_MAX = 3;
const POLL_MS = 50;
const RETRY_MS = 500;

/** @throws HearsayError WRONG_CLUSTER */
function checkProgram({ members, userState }: MemberlistMessage): void {
  if (userState[0] !== SerfType.PushPull) {
    const advice = 'it runs another memberlist-based program: observe it with `observeCluster`';
    throw new HearsayError('WRONG_CLUSTER', `this is not a Serf cluster; ${advice}`);
  }
  const foreign = members.map(programOf).find((program) => program !== undefined);
  if (foreign !== undefined) {
    const why = `${foreign} expects every member to be one of its agents`;
    throw new HearsayError('WRONG_CLUSTER', `${why}: observe it with \`observeCluster\``);
  }
}

/** Returns the versions of a member, and the form of address that an earlier instance has used. */
function ownTraits(members: readonly WireMember[], name: string, address: Address): Uint8Array {
  const earlier = members.find((member) => member.name === name && member.address === address);
  const versions = members.find(isLive)?.versions ?? new Uint8Array(0);
  return traitsOf({ ipBytes: earlier?.ipBytes ?? 0, versions });
}

/** An earlier instance at the same address may still be listed. @throws HearsayError NAME_TAKEN */
function checkName(members: readonly WireMember[], name: string, address: Address): void {
  const owner = members.find((member) => member.name === name && isLive(member));
  if (owner === undefined || owner.address === address) return;
  const where = `${owner.address} is already using the name ${name}`;
  throw new HearsayError(
    'NAME_TAKEN',
    `${where}: use another name, or wait until that member is dead`,
  );
}

/** Consul and Nomad route requests to members by their tags. Both announce their version, too. */
function programOf({ meta }: WireMember): string | undefined {
  const { build, dc, role, vsn } = decodeTags(meta);
  if (dc === undefined || vsn === undefined || build === undefined) return undefined;
  if (role === 'nomad') return 'Nomad';
  return role === 'consul' || role === 'node' ? 'Consul' : undefined;
}

/**
 * For all interfaces, returns the address on the route to the members.
 *
 * @throws HearsayError ADDRESS_UNAVAILABLE if only this machine reaches it, and has no member
 */
async function advertisedAddress(
  place: Address,
  advertise: string | undefined,
  members: readonly Address[],
): Promise<Address> {
  const own = parseHostPort(place)!;
  const { host, port } = parseHostPort(advertise ?? '', own.port) ?? own;
  const usable = members.filter((member) => familyOf(member) === familyOf(place));
  const routed = usable.find((member) => !isLoopback(ipOf(member))) ?? usable[0];
  const onRoute = isWildcard(host) && routed !== undefined ? await routeIp(routed) : undefined;
  const address = formatAddress(reachableIp(host, onRoute), port)!;
  if (advertise !== undefined) return address;
  const isReachable = isLoopback(ipOf(address)) ? usable.some(isLocal) : usable.length > 0;
  if (isReachable) return address;
  const text = `members such as ${members[0]} cannot reach this node at ${address}`;
  throw new HearsayError(
    'ADDRESS_UNAVAILABLE',
    `${text}: set \`bind\` to an address in their network`,
  );
}

function isLocal(member: Address): boolean {
  return isOwnIp(ipOf(member));
}
