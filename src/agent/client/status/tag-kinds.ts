/** What tags usually mean, going by their keys. Other tags get no special treatment. */
import type { Tags } from '../../../membership/members/member-info.ts';

/** A deploy or a rollback changes it. */
export const isRelease = endsWith('version|release|revision|build|commit|sha|image');
/** Only a member with the same value can do its work. */
const isRole = endsWith('role|app|service|component|tier');
/** A member keeps it for good. */
export const isZone = endsWith('zone|region|az|dc|datacenter');

/** Equal for members that can replace each other. */
export function roleOf(tags: Tags): string {
  return signatureOf(tags, (key) => isRole(key) || key === 'app.kubernetes.io/name');
}

/** True unless `later` has another value for one of the release tags in `tags`. */
export function isSameRelease(tags: Tags, later: Tags): boolean {
  return Object.keys(tags).every((key) => tags[key] === later[key] || !isRelease(key));
}

/** Equal for tags that agree on the selected keys. */
export function signatureOf(tags: Tags, isSelected: (key: string) => boolean): string {
  return JSON.stringify(
    Object.keys(tags)
      .filter(isSelected)
      .sort()
      .map((key) => [key, tags[key]]),
  );
}

/** Also matches `app.version` and `appVersion`. */
function endsWith(words: string): (key: string) => boolean {
  const capitalized = words.replaceAll(/\b\w/g, (letter) => letter.toUpperCase());
  const pattern = new RegExp(`((^|[^a-z])(${words})|${capitalized}|${words.toUpperCase()})$`);
  return (key) => pattern.test(key);
}
