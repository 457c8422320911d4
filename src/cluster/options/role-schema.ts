/** Roles as the trust file and `hearsay/testing` take them. */
import { z } from 'zod';
import { FULL_ROLE, type Role } from '../../membership/identity/certificate.ts';
import { listSetting, settingsObject, switchSetting } from './setting-schema.ts';

export const NO_RIGHTS: Role = { publish: [], write: [], evict: false };

export const BUILT_IN_ROLES = {
  admin: FULL_ROLE,
  member: { ...FULL_ROLE, evict: false },
  reader: NO_RIGHTS,
} as const satisfies Record<string, Role>;

const patterns = listSetting(z.string().regex(/^[^*]*\*?$/, 'write * only at the end'));

/** A right that is left out is not granted. */
export const roleSchema = settingsObject({
  publish: patterns,
  write: patterns,
  evict: switchSetting,
}).transform(({ publish = [], write = [], evict = false }): Role => ({ publish, write, evict }));
