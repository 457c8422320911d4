import { parseOptions } from '../../../cluster/options/options-schema.ts';
import {
  checkedText,
  checkedTextSetting,
  durationSetting,
  listSetting,
  requiredText,
  settingsObject,
  tagsSetting,
} from '../../../cluster/options/setting-schema.ts';
import { UsageError, formatAddress, parseHostPort } from '../../../core/index.ts';
import { keysSetting, parseKeys } from './encryption.ts';
import type { SerfNode } from './serf-node.ts';
import type { CheckedSerfOptions } from './start-node.ts';

/** Options for {@link joinSerf}. */
export interface JoinSerfOptions {
  /** Name of the node, unique in the cluster. */
  readonly name: string;
  /** Members of the cluster, as `host:port`. */
  readonly seeds: string | readonly string[];
  /** IP address and port for UDP and TCP. Default: `127.0.0.1:7946`. */
  readonly bind?: string;
  /** Address that other members use, if it differs from `bind`. */
  readonly advertise?: string;
  /** Keys for an encrypted cluster, in base64. The first is used to encrypt. */
  readonly key?: string | readonly string[];
  /** Label of the cluster, if it has one. */
  readonly cluster?: string;
  /** Labels that all members see, at most 512 bytes. Default: none. */
  readonly tags?: Readonly<Record<string, string>>;
  /** Join timeout, in ms. Default: 10,000. */
  readonly joinTimeoutMs?: number;
}

/**
 * Joins a Serf cluster as a member. It uses the same code as the simulator's `serf` protocol.
 *
 * It reads the member list first, and joins only if doing so can't disrupt the cluster.
 *
 * Rejects with a {@link HearsayError}: NAME_TAKEN, WRONG_CLUSTER, WRONG_KEY, NO_ANSWER, BAD_ANSWER,
 * PORT_IN_USE, ADDRESS_UNAVAILABLE or JOIN_TIMEOUT.
 */
export async function joinSerf(given: JoinSerfOptions): Promise<SerfNode> {
  const options = checkOptions(given);
  // Loaded at its first use, because most programs join no Serf cluster.
  const { startNode } = await import('./start-node.ts');
  return startNode(options);
}

/** @throws UsageError BAD_OPTION or BAD_SECRET */
function checkOptions(given: JoinSerfOptions): CheckedSerfOptions {
  const data = parseOptions(schema, given);
  const seeds = (data.seeds ?? []).flatMap((seed) => parseHostPort(seed, PORT) ?? []);
  if (seeds.length === 0) throw new UsageError('BAD_OPTION', 'seeds: specify a member to join');
  return {
    name: data.name,
    seeds,
    bind: parseHostPort(data.bind ?? `127.0.0.1:${PORT}`, PORT)!,
    advertise: data.advertise,
    secrets: { keys: parseKeys(data.key ?? []), label: data.cluster ?? '' },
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

const labelSetting = checkedTextSetting(
  (text) => Buffer.byteLength(text) <= 255,
  'a label of at most 255 bytes',
);

const schema = settingsObject({
  name: requiredText('set a node name, such as api-1'),
  seeds: listSetting(
    checkedText(
      (text) => (parseHostPort(text, PORT)?.port ?? 0) > 0,
      'host:port, such as 10.0.0.4:7946',
    ),
  ),
  bind: checkedTextSetting((text) => isIpPort(text, 0), IP_ADVICE),
  advertise: checkedTextSetting((text) => isIpPort(text, 1), IP_ADVICE),
  key: keysSetting,
  cluster: labelSetting,
  tags: tagsSetting,
  joinTimeoutMs: durationSetting(1, 86_400_000),
});
