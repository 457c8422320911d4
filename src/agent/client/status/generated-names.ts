/** Recognizes the name that a process gets if it doesn't set one. It changes at each start. */

export function isGenerated(name: string): boolean {
  return GENERATED_SUFFIX.test(name);
}

/** Returns `HOST-*` for a generated name. */
export function patternOf(name: string): string {
  return name.replace(GENERATED_SUFFIX, '-*');
}

/** True for `HOST-*`, which stands for a series of generated names. */
export function isPattern(name: string): boolean {
  return name.endsWith('-*');
}

/** The PID and random digits that follow the host name. 0.9 draws four digits. */
const GENERATED_SUFFIX = /-\d+-(?:[\da-f]{2}){2,3}$/;
