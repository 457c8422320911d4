import { setTimeout as sleep } from 'node:timers/promises';
import { parseOptions } from '../../../cluster/options/options-schema.ts';
import {
  checkedText,
  checkedTextSetting,
  durationSetting,
  listSetting,
  requiredText,
  settingsObject,
  tagsSetting,
  textSetting,
} from '../../../cluster/options/setting-schema.ts';
import { HearsayError, UsageError, formatAddress, parseHostPort } from '../../../core/index.ts';
import type { Address, HostPort } from '../../../core/index.ts';
import { serfConfig } from '../config.ts';
import { reachableIp } from '../../../live/net/interface-address.ts';
import { closeSockets, openSockets } from '../../../live/net/sockets.ts';
import { askInTurn } from '../../observe/ask-in-turn.ts';
import { keysSetting, parseKeys } from './encryption.ts';
import { SerfKeyring } from './keyring.ts';
import { decodeTags } from './tags.ts';
import { readState } from './read-members.ts';
import { SerfHost } from './serf-host.ts';
import { SerfType } from './serf-messages.ts';
import { metaOf, SerfNode } from './serf-node.ts';
import type { MemberlistMessage, WireMember } from './stream-decoder.ts';

export interface JoinSerfOptions {
  /** Name of the node, unique in the cluster. */
  readonly name: string;
  /** Members of the cluster, as `host:port`. */
  readonly seeds: string | readonly string[];
  /** IP address and port for UDP and TCP. Default: `127.0.0.1:7946`. */
  readonly bind?: string;
  /** Address that other members use, if it differs from `bind`. */
  readonly advertise?: string;
  /** Keys of an encrypted cluster in base64. The first one encrypts. */
  readonly key?: string | readonly string[];
  /** Label of the cluster, if it has one. */
  readonly cluster?: string;
  readonly tags?: Readonly<Record<string, string>>;
  /** Longest time to join. Default: 10 s. */
  readonly joinTimeoutMs?: number;
}

/**
 * Joins a Serf cluster as a member. It runs the protocol that the simulator runs as `serf`.
 *
 * Reads the member list first, and joins only if that cannot disturb the cluster.
 *
 * Rejects with a {@link HearsayError}: NAME_TAKEN, WRONG_CLUSTER, WRONG_KEY, NO_ANSWER, PORT_IN_USE
 * or JOIN_TIMEOUT.
 */
export async function joinSerf(given: JoinSerfOptions): Promise<SerfNode> {
  const options = checkOptions(given);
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

interface CheckedSerfOptions {
  readonly name: string;
  readonly seeds: readonly HostPort[];
  readonly bind: HostPort;
  readonly advertise: Address | undefined;
  readonly secrets: SerfKeyring;
  readonly tags: Readonly<Record<string, string>>;
  readonly joinTimeoutMs: number;
}

/** @throws UsageError BAD_OPTION or BAD_SECRET */
function checkOptions(given: JoinSerfOptions): CheckedSerfOptions {
  const data = parseOptions(schema, given);
  const seeds = (data.seeds ?? []).flatMap((seed) => parseHostPort(seed, PORT) ?? []);
  if (seeds.length === 0) throw new UsageError('BAD_OPTION', 'seeds: give a member to join');
  return {
    name: data.name,
    seeds,
    bind: parseHostPort(data.bind ?? `127.0.0.1:${PORT}`, PORT)!,
    advertise: data.advertise,
    secrets: new SerfKeyring({ keys: parseKeys(data.key ?? []), label: data.cluster ?? '' }),
    tags: data.tags ?? {},
    joinTimeoutMs: data.joinTimeoutMs ?? 10_000,
  };
}

const PORT = 7946;
const IP_ADVICE = 'an IP address and port, such as 10.0.0.4:7946';

function isIpPort(text: string, portMin: number): boolean {
  const { host, port } = parseHostPort(text, PORT) ?? { host: '', port: 0 };
  return port >= portMin && formatAddress(host, PORT) !== undefined;
}

const schema = settingsObject({
  name: requiredText('give the node a name, such as api-1'),
  seeds: listSetting(
    checkedText(
      (text) => (parseHostPort(text, PORT)?.port ?? 0) > 0,
      'host:port, such as 10.0.0.4',
    ),
  ),
  bind: checkedTextSetting((text) => isIpPort(text, 0), IP_ADVICE),
  advertise: checkedTextSetting((text) => isIpPort(text, 1), IP_ADVICE),
  key: keysSetting,
  cluster: textSetting,
  tags: tagsSetting,
  joinTimeoutMs: durationSetting(1, 86_400_000),
});
