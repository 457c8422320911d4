/** Checks that a Serf cluster can take this node, and then joins it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { HearsayError, formatAddress, parseHostPort } from '../../../core/index.ts';
import type { Address, HostPort } from '../../../core/index.ts';
import { reachableIp } from '../../../live/net/interface-address.ts';
import { closeSockets, openSockets } from '../../../live/net/sockets.ts';
import { askInTurn } from '../../observe/ask-in-turn.ts';
import { serfConfig } from '../config.ts';
import { SerfKeyring } from './keyring.ts';
import { readState } from './read-members.ts';
import { SerfHost } from './serf-host.ts';
import { SerfType } from './serf-messages.ts';
import { metaOf, SerfNode } from './serf-node.ts';
import type { ClusterSecrets, MemberlistMessage, WireMember } from './stream-decoder.ts';
import { decodeTags } from './tags.ts';

export interface CheckedSerfOptions {
  readonly name: string;
  readonly seeds: readonly HostPort[];
  readonly bind: HostPort;
  readonly advertise: Address | undefined;
  readonly secrets: ClusterSecrets;
  readonly tags: Readonly<Record<string, string>>;
  readonly joinTimeoutMs: number;
}

/** Resolves when a seed lists the node. */
export async function startNode(given: CheckedSerfOptions): Promise<SerfNode> {
  const options = { ...given, secrets: new SerfKeyring(given.secrets) };
  const { bind, name, secrets, tags } = options;
  const { tcp, udp, places } = await openSockets([{ ip: bind.host, port: bind.port }]);
  let host: SerfHost | undefined;
  try {
    const address = advertisedAddress(places[0]!, options.advertise);
    const state = await readSeed(options);
    const versions = checkCluster(state, name, address);
    const seeds = state.members.filter(isLive).map((member) => member.address);
    const meta = metaOf(tags, versions);
    host = new SerfHost({
      config: serfConfig({ name, seeds: seeds.filter(Boolean).slice(0, SEEDS_MAX), meta }),
      secrets,
      udp: udp[0]!,
      tcp: tcp[0]!,
      address,
    });
    const node = new SerfNode(host, name, address, versions);
    host.start();
    await waitUntilListed(options, address);
    return node;
  } catch (error) {
    await (host === undefined ? closeSockets({ tcp, udp }) : host.stop());
    throw error;
  }
}

async function readSeed({ joinTimeoutMs, secrets, seeds }: CheckedSerfOptions) {
  return askInTurn(seeds, [], joinTimeoutMs, async (seed, ms) => readState(seed, secrets, ms));
}

/** @throws HearsayError NAME_TAKEN or JOIN_TIMEOUT */
async function waitUntilListed(options: CheckedSerfOptions, address: Address): Promise<void> {
  const { joinTimeoutMs, name } = options;
  const end = performance.now() + joinTimeoutMs;
  for (;;) {
    const { members } = await readSeed(options);
    checkName(members, name, address);
    if (members.some((member) => member.name === name && isLive(member))) return;
    if (performance.now() > end)
      throw new HearsayError('JOIN_TIMEOUT', `no member lists ${name} after ${joinTimeoutMs} ms`);
    await sleep(POLL_MS);
  }
}

/** Each seed gets the whole member list. */
const SEEDS_MAX = 3;
const POLL_MS = 50;

/**
 * Returns the protocol versions to announce: those of a member.
 *
 * @throws HearsayError WRONG_CLUSTER or NAME_TAKEN
 */
function checkCluster(
  { members, userState }: MemberlistMessage,
  name: string,
  address: Address,
): Uint8Array {
  if (userState[0] !== SerfType.PushPull) {
    const advice = 'it uses memberlist for another program: observe it with `observeCluster`';
    throw new HearsayError('WRONG_CLUSTER', `this is not a cluster of Serf; ${advice}`);
  }
  const foreign = members.map(programOf).find((program) => program !== undefined);
  if (foreign !== undefined) {
    const why = `${foreign} expects that each member is one of its agents`;
    throw new HearsayError('WRONG_CLUSTER', `${why}: observe it with \`observeCluster\``);
  }
  checkName(members, name, address);
  return members.find(isLive)?.versions ?? new Uint8Array(0);
}

/** An earlier instance at the same address may still be listed. @throws HearsayError NAME_TAKEN */
function checkName(members: readonly WireMember[], name: string, address: Address): void {
  const owner = members.find((member) => member.name === name && isLive(member));
  if (owner === undefined || owner.address === address) return;
  const where = `${owner.address} already has the name ${name}`;
  throw new HearsayError('NAME_TAKEN', `${where}: choose another one, or wait until it is dead`);
}

function isLive({ state }: WireMember): boolean {
  return state === 'alive' || state === 'suspect';
}

/** Consul and Nomad use Serf, but route requests to members by their tags. */
function programOf({ meta }: WireMember): string | undefined {
  const { dc, role } = decodeTags(meta);
  if (role === 'nomad') return 'Nomad';
  return dc !== undefined && (role === 'consul' || role === 'node') ? 'Consul' : undefined;
}

function advertisedAddress(bound: Address, advertise = ''): Address {
  const own = parseHostPort(bound)!;
  const { host, port } = parseHostPort(advertise, own.port) ?? own;
  return formatAddress(reachableIp(host), port)!;
}
