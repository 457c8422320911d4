import { z } from 'zod';
import { NO_ENCRYPTION } from '../../core/transport/keyring.ts';
import { definedOnly } from '../../core/defined-only.ts';
import { UsageError, formatAddress, isLoopback, parseHostPort } from '../../core/index.ts';
import { hearsayConfig, PRESETS } from '../../membership/contract/config.ts';
import { withGuestTag } from '../../membership/members/guest.ts';
import { NOT_TUNABLE, OPTION_DEFAULTS, PORT_DEFAULT } from './join-cluster-options.ts';
import type {
  CheckedOptions,
  DiscoveryOptions,
  JoinClusterOptions,
  NamedOptions,
} from './join-cluster-options.ts';
import { withoutErrors, type Logger } from '../events/logger.ts';
import type { AbortSignalLike } from '../../membership/api/node-handle.ts';
import { splitReferee } from './referee.ts';
import { parseSeed } from './seed.ts';
import { splitSeedsFunction } from './seeds-function.ts';
import {
  adviceFor,
  checkedText,
  checkedTextSetting,
  choiceSetting,
  durationSetting,
  groupSetting,
  listSetting,
  numberSetting,
  requiredText,
  secretsSetting,
  settingsObject,
  switchSetting,
  tagsSetting,
  textSetting,
} from './setting-schema.ts';

/**
 * Checks the options of `joinCluster` and fills in defaults. Real and simulated nodes use it.
 *
 * @throws UsageError BAD_OPTION, TAGS_TOO_LARGE or NOT_LOOPBACK. The message names the option.
 */
export function checkOptions(given: NamedOptions): CheckedOptions {
  const [rest, referee] = splitReferee(given);
  const [texts, ownFunction] = splitSeedsFunction(rest);
  const checked = parseOptions(namedSchema, texts);
  const seedsFunction = ownFunction ?? (checked.seeds?.length ? undefined : referee?.seeds);
  const parsed = {
    ...checked,
    ...(checked.guest && guestOptions(checked)),
    seedsFunction,
    referee,
  };
  const options = { ...OPTION_DEFAULTS, ...definedOnly(parsed) } as CheckedOptions;
  const { name, tags, tuning, preset, bind, insecure, secret, secretFile } = options;
  hearsayConfig({ ...tuning, name, tags }, preset); // Checks the ranges.
  // With `zones: false` the choice is deliberate, or comes from a spread preset.
  if (tuning?.zoneRelays !== undefined && tuning.zones === undefined) {
    throw new UsageError(
      'BAD_OPTION',
      'zoneRelays: requires zones: turn them on, or remove this option',
    );
  }
  const publicBind = [bind].flat().find((text) => !isLoopback(hostOf(text)));
  // The host checks the keys of a file.
  const isEncrypted = ![secret ?? secretFile ?? NO_ENCRYPTION.fingerprint]
    .flat()
    .includes(NO_ENCRYPTION.fingerprint);
  if (!isEncrypted && !insecure && publicBind !== undefined) {
    throw new UsageError(
      'NOT_LOOPBACK',
      `bind: other machines can reach ${publicBind}, but traffic is not encrypted: set ` +
        '`secret`, bind to 127.0.0.1, or set `insecure` if you trust the whole network',
    );
  }
  if (options.compress && insecure && (secret ?? secretFile) === undefined) {
    throw new UsageError('BAD_OPTION', 'compress: requires encrypted connections: set `secret`');
  }
  return options;
}

/** A script often has the options of its server, which uses the data directory and the port. */
function guestOptions({
  bind = '127.0.0.1:0',
  tags = {},
}: Pick<NamedOptions, 'bind' | 'tags'>): DiscoveryOptions {
  return { bind, tags: withGuestTag(tags), dataDir: undefined };
}

/** @throws UsageError BAD_OPTION. The message names all wrong options. */
export function parseOptions<T extends z.ZodType>(schema: T, given: object): z.infer<T> {
  // Compiling the schema takes longer than checking the options once.
  const checked = schema.safeParse(given, { error: adviceFor, jitless: true });
  if (checked.success) return checked.data;
  const texts = checked.error.issues.map((issue) => issueText(issue, given));
  throw new UsageError('BAD_OPTION', texts.join('; '));
}

/** Names the option and what to give. Values that are not in a list have no index. */
export function issueText({ message, path }: z.core.$ZodIssue, given: object): string {
  const [option = '', ...rest] = path;
  if (path.length === 0) return message;
  const hasItems = typeof (given as Record<PropertyKey, unknown>)[option] === 'object';
  return `${[option, ...(hasItems ? rest : [])].join('.')}: ${message}`;
}

function hostOf(text: string, port = PORT_DEFAULT): string {
  return parseHostPort(text, port)?.host ?? '';
}

function isIp(host: string): boolean {
  return formatAddress(host, 1) !== undefined;
}

export const seedSchema = checkedText(
  (text) => parseSeed(text) !== undefined,
  'host:port, such as 10.0.0.4:7946, [2001:db8::4]:7946 or db.internal',
);
const bindSchema = checkedText(
  (text) => isIp(hostOf(text)),
  'an IP address and port, such as 127.0.0.1:7946 or [::1]:7946',
);
const dnsServerSchema = checkedText(
  (text) => isIp(hostOf(text, 53)),
  'ip:port of a DNS server, such as 10.0.0.2:53',
);

function withMethods<T>(methods: readonly string[], what: string): z.ZodType<T> {
  return z.custom<T>(
    (value) =>
      typeof value === 'object' &&
      value !== null &&
      methods.every((method) => typeof (value as Record<string, unknown>)[method] === 'function'),
    `expected ${what}`,
  );
}

/** `hearsayConfig` checks the ranges. */
const tuningSchema = z.lazy(() =>
  settingsObject(
    Object.fromEntries(
      Object.entries(PRESETS.lan)
        .filter(([option]) => !NOT_TUNABLE.some((name) => name === option))
        .map(([option, value]) => [
          option,
          typeof value === 'boolean'
            ? switchSetting
            : option.endsWith('Ms')
              ? durationSetting()
              : numberSetting,
        ]),
    ),
  ),
);

export const tlsSchema = settingsObject({
  cert: requiredText("specify the PEM file with this node's certificate"),
  key: requiredText("specify the PEM file with the certificate's private key"),
  ca: requiredText('specify the PEM file with the CA certificate'),
});

export const identitySchema = settingsObject({
  key: requiredText("specify this node's key file"),
  cert: textSetting,
  trust: requiredText('specify the trust file'),
});

/** Locks wait this long after a start. More is probably milliseconds that were read as seconds. */
const STALE_MS_MAX = 600_000;
const DAY_MS = 86_400_000;

/** Without defaults, so that the options of several sources can be merged. */
export const optionsSchema = settingsObject({
  name: requiredText('give the node a name, such as api-1'),
  cluster: textSetting,
  bind: listSetting(bindSchema, 2),
  advertise: checkedTextSetting(
    (text) => (parseHostPort(text, PORT_DEFAULT)?.port ?? 0) > 0,
    'host:port, such as 203.0.113.7:7946 or edge-1.example',
  ),
  transport: choiceSetting(['udp', 'tcp']),
  seeds: listSetting(seedSchema),
  seedsStaleMs: durationSetting(1, STALE_MS_MAX),
  dns: listSetting(dnsServerSchema),
  resolveIntervalMs: durationSetting(100, DAY_MS),
  tags: tagsSetting,
  preset: choiceSetting(['lan', 'wan', 'local']),
  tuning: groupSetting(tuningSchema),
  dataDir: textSetting,
  joinTimeoutMs: durationSetting(1, DAY_MS),
  leaveTimeoutMs: durationSetting(0, DAY_MS),
  startAloneAfterMs: durationSetting(1, DAY_MS),
  retry: switchSetting,
  signal: withMethods<AbortSignalLike>(['addEventListener'], 'an AbortSignal').optional(),
  logger: withMethods<Logger>(
    ['debug', 'info', 'warn', 'error'],
    'a logger with debug, info, warn and error',
  )
    .transform(withoutErrors)
    .optional(),
  secret: secretsSetting('expected a base64 key'),
  secretFile: requiredText('expected the path of a key file').optional(),
  tls: tlsSchema.optional(),
  identity: identitySchema.optional(),
  compress: switchSetting,
  insecure: switchSetting,
} satisfies Record<keyof JoinClusterOptions, z.ZodType>);

/** An agent is never a guest. */
const namedSchema = settingsObject({ ...optionsSchema.shape, guest: switchSetting });

/** The options of a node that uses discovery. */
export const discoverySchema = settingsObject({
  ...namedSchema.shape,
  name: optionsSchema.shape.name.optional(),
  oneMachine: switchSetting,
  // `splitReferee` has taken it. Its name is here as the advice for a mistyped one.
  referee: z.undefined().optional(),
} satisfies Record<keyof DiscoveryOptions, z.ZodType>);
