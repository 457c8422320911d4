/** The YAML file with the trust of a node: authorities, allow list, roles, revocations. */
import { z } from 'zod';
import { BUILT_IN_ROLES, NO_RIGHTS, roleSchema } from '../../api/role-schema.ts';
import { groupSetting, requiredText, settingsObject } from '../../api/setting-schema.ts';
import type { Role, Trust, TrustedKey } from '../../designs/hearsay/index.ts';
import { parseSettings } from '../settings-file.ts';
import { YamlFile } from '../yaml-file.ts';
import { parsePublicKey, PUBLIC_KEY_ADVICE } from './key-files.ts';

export const ROLE_DEFAULT = 'member';

/** Never prints the value, because it can be a secret by mistake. */
const key = z
  .string(PUBLIC_KEY_ADVICE)
  .transform(parsePublicKey)
  .pipe(z.custom<Uint8Array>((bytes) => bytes !== undefined, PUBLIC_KEY_ADVICE));
const TIME_ADVICE = 'give a time such as 2030-01-31 or 2030-01-31T12:00:00Z, or leave it out';
/** A time needs its zone, because all nodes must agree on it. */
const time = z.union([z.iso.date(), z.iso.datetime({ offset: true })]);
// An empty value is refused, because the default may grant more than was meant.
const until = requiredText(TIME_ADVICE)
  .refine((text) => time.safeParse(text).success, TIME_ADVICE)
  .optional();
const role = requiredText(`give a role, or leave it out for ${ROLE_DEFAULT}`).optional();
const name = requiredText('give the name of the node');

const schema = settingsObject({
  authorities: groupSetting(z.array(settingsObject({ key, until }))),
  members: groupSetting(z.array(settingsObject({ name, key, role, until }))),
  revoked: groupSetting(z.array(key)),
  roles: groupSetting(z.record(z.string(), groupSetting(roleSchema))),
});

export interface TrustFile {
  readonly trust: Trust;
  readonly roles: ReadonlyMap<string, Role>;
}

/** @throws UsageError BAD_OPTION; names file, line and column */
export function readTrustFile(path: string): TrustFile {
  const file = new YamlFile(path, { textOnly: true });
  const { authorities = [], members = [], revoked, roles: own = {} } = parseSettings(file, schema);
  if (authorities.length + members.length === 0) {
    throw file.errorAt(0, 'no node is trusted: list `authorities` or `members`');
  }
  const roles = new Map<string, Role>(Object.entries(BUILT_IN_ROLES));
  for (const [name, role = NO_RIGHTS] of Object.entries(own)) roles.set(name, role);
  const allowed = members.map((member, index) => {
    const role = roles.get(member.role ?? ROLE_DEFAULT);
    if (role !== undefined) return { ...trustedKey(member), name: member.name, role };
    throw file.errorAt(file.nearestOffset(['members', `${index}`, 'role']), unknownRoleText(roles));
  });
  return { trust: { authorities: authorities.map(trustedKey), members: allowed, revoked }, roles };
}

export function unknownRoleText(roles: TrustFile['roles']): string {
  return `unknown role: choose one of ${[...roles.keys()].join(', ')}, or add it to \`roles\``;
}

function trustedKey(entry: { key: Uint8Array; until?: string | undefined }): TrustedKey {
  const notAfterMs = entry.until === undefined ? undefined : Date.parse(entry.until);
  return { publicKey: entry.key, notAfterMs };
}
