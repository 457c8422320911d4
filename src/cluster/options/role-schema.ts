/** Roles as the trust file and `hearsay/testing` take them. */
import { z } from 'zod';
import { FULL_ROLE, type Role } from '../../membership/trust/certificate.ts';
import { listSetting, protectingList, settingsObject, switchSetting } from './setting-schema.ts';
import { definedOnly } from '../../core/defined-only.ts';

/** A role without any field. */
export const BLANK_ROLE: Role = { publish: [], write: [], evict: false };

export const BUILT_IN_ROLES = {
  admin: FULL_ROLE,
  member: { ...FULL_ROLE, evict: false },
  reader: { ...BLANK_ROLE, jobs: [], rings: [], adapters: [] },
} as const satisfies Record<string, Role>;

/** `publish`, `write` and `evict` grant nothing if they are left out. The others allow all. */
export const roleSchema = z.lazy(() => {
  const pattern = z.string().regex(/^[^*]*\*?$/, '* is only allowed at the end');
  const [granted, limited] = [listSetting(pattern), protectingList(pattern)];
  return settingsObject({
    publish: granted,
    write: granted,
    evict: switchSetting,
    send: limited,
    query: limited,
    jobs: limited,
    rings: limited,
    adapters: limited,
  } satisfies Record<keyof Role, z.ZodType>).transform(
    (given): Role => ({ ...BLANK_ROLE, ...definedOnly(given) }) as Role,
  );
});
