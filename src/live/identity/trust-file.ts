/** The YAML file with the trust of a node: authorities, allow list, roles, revocations. */
import { z } from 'zod';
import { BUILT_IN_ROLES, BLANK_ROLE, roleSchema } from '../../cluster/options/role-schema.ts';
import {
  groupSetting,
  requiredText,
  settingsObject,
} from '../../cluster/options/setting-schema.ts';
import { UsageError } from '../../core/index.ts';
import type { Role } from '../../membership/trust/certificate.ts';
import type { Trust, TrustedKey } from '../../membership/trust/trust.ts';
import { contentOf, pemKindOf, placeOf } from './pem-file.ts';
import { parseSettings } from '../files/settings-file.ts';
import { withoutComments } from '../files/text-file.ts';
import { YamlFile } from '../files/yaml-file.ts';
import { parsePublicKey, PUBLIC_KEY_ADVICE } from './key-files.ts';
import { isBlank } from '../../membership/trust/trust.ts';

export const ROLE_DEFAULT = 'member';

/** Never prints the value, because it can be a secret by mistake. */
const key = z
  .string(PUBLIC_KEY_ADVICE)
  .transform(parsePublicKey)
  .pipe(z.custom<Uint8Array>((bytes) => bytes !== undefined, PUBLIC_KEY_ADVICE));
const TIME_ADVICE = 'use a date such as 2030-01-31 or 2030-01-31T12:00:00Z, or leave it out';
/** A time needs its zone, because all nodes must agree on it. */
const time = z.lazy(() => z.union([z.iso.date(), z.iso.datetime({ offset: true })]));
// An empty value is refused, because the default may grant more than was meant.
const until = requiredText(TIME_ADVICE)
  .refine((text) => time.safeParse(text).success, TIME_ADVICE)
  .optional();
const role = requiredText(`specify a role, or leave it out for ${ROLE_DEFAULT}`).optional();
const name = requiredText('specify the node name');

const schema = z.lazy(() =>
  settingsObject({
    authorities: groupSetting(z.array(settingsObject({ key, until }))),
    members: groupSetting(z.array(settingsObject({ name, key, role, until }))),
    revoked: groupSetting(z.array(key)),
    roles: groupSetting(z.record(z.string(), groupSetting(roleSchema))),
  }),
);

export interface TrustFile {
  readonly trust: Trust;
  readonly roles: ReadonlyMap<string, Role>;
}

/**
 * @param given path or text
 * @throws UsageError BAD_OPTION; names file, line and column
 */
export function readTrustFile(given: string): TrustFile {
  const file = new YamlFile(placeOf(given), { content: trustText(given), textOnly: true });
  const { authorities = [], members = [], revoked, roles: own = {} } = parseSettings(file, schema);
  if (authorities.length + members.length === 0) {
    throw file.errorAt(0, 'no node is trusted: list `authorities` or `members`');
  }
  const roles = new Map<string, Role>(Object.entries(BUILT_IN_ROLES));
  for (const [name, role = BLANK_ROLE] of Object.entries(own)) roles.set(name, role);
  const allowed = members.map((member, index) => {
    const role = roles.get(member.role ?? ROLE_DEFAULT);
    if (role !== undefined) return { ...trustedKey(member), name: member.name, role };
    throw file.errorAt(file.nearestOffset(['members', `${index}`, 'role']), unknownRoleText(roles));
  });
  // A certificate has no name of its role, so only this file can tell a blank role from `reader`.
  const blankRole = [...roles.values()].some(isBlank) ? undefined : BUILT_IN_ROLES.reader;
  const trust = { authorities: authorities.map(trustedKey), members: allowed, revoked, blankRole };
  return { trust, roles };
}

export function unknownRoleText(roles: TrustFile['roles']): string {
  return `unknown role: choose one of ${[...roles.keys()].join(', ')}, or add it to \`roles\``;
}

function trustText(given: string): string {
  const text = contentOf(given);
  const lines = withoutComments(text);
  if (lines.length === 0 || lines.some((line) => line.includes(':'))) return text;
  const kind = pemKindOf(text);
  const what = `${placeOf(given)} is ${kind === undefined ? '' : `${kind}, `}not a trust file`;
  throw new UsageError('BAD_OPTION', `${what}: give YAML with \`authorities\` or \`members\``);
}

function trustedKey(entry: { key: Uint8Array; until?: string | undefined }): TrustedKey {
  const notAfterMs = entry.until === undefined ? undefined : Date.parse(entry.until);
  return { publicKey: entry.key, notAfterMs };
}
