/** Checks of the options of a design. */
import { parseAddress } from './bytes/address.ts';
import { textBytes } from './bytes/writer.ts';
import { UsageError } from './errors.ts';
import { nearestName, parseShare } from './setting-text.ts';

/** Maximum length of a member name, in all designs. */
export const NAME_BYTES_MAX = 128;

/** The name of a node, and the options that differ from the defaults. */
export type GivenOptions<C> = Partial<C> & { readonly name: string };

/**
 * Checks the name, and that each number lies in its range.
 *
 * @throws UsageError BAD_OPTION
 */
export function checkConfig<C extends { readonly name: string }>(
  config: C,
  ranges: { readonly [K in keyof C]?: readonly [number, number] },
): C {
  const nameBytes = textBytes(config.name);
  if (nameBytes < 1 || nameBytes > NAME_BYTES_MAX) {
    throw new UsageError(
      'BAD_OPTION',
      `name: expected 1 to ${NAME_BYTES_MAX} bytes, not ${nameBytes}`,
    );
  }
  for (const [option, [low, high]] of Object.entries<readonly [number, number]>(ranges as never)) {
    const value = config[option as keyof C] as number;
    if (!(value >= low && value <= high)) {
      throw new UsageError('BAD_OPTION', `${option}: expected ${low} to ${high}, not ${value}`);
    }
  }
  return config;
}

/** Checks names and types of options that come from a file. The design checks their ranges. */
export function checkedConfig<C>(
  given: GivenOptions<Record<string, unknown>>,
  defaults: Omit<C, 'name'>,
): GivenOptions<C> {
  const checked = { ...given };
  for (const option of Object.keys(given)) {
    const value = given[option];
    if (option === 'name') continue;
    if (option === 'seeds') {
      checkSeeds(value);
      continue;
    }
    if (!Object.hasOwn(defaults, option)) {
      const nearest = nearestName(option, Object.keys(defaults));
      const advice =
        nearest === undefined ? 'this design has no such option' : `did you mean \`${nearest}\`?`;
      throw new UsageError('BAD_OPTION', `config.${option}: ${advice}`);
    }
    const wanted = typeof defaults[option as keyof typeof defaults];
    // Templates write numbers in quotes, and YAML reads a single slot as a number.
    if (wanted === 'number' && typeof value === 'string') checked[option] = parseShare(value);
    if (wanted === 'string' && Number.isInteger(value)) checked[option] = String(value);
    if (typeof checked[option] !== wanted) {
      throw new UsageError(
        'BAD_OPTION',
        `config.${option}: expected a ${wanted}, not ${typeof value}`,
      );
    }
  }
  return checked as GivenOptions<C>;
}

function checkSeeds(value: unknown): void {
  const isRight =
    Array.isArray(value) &&
    value.every((seed) => typeof seed === 'string' && parseAddress(seed) === seed);
  if (isRight) return;
  throw new UsageError(
    'BAD_OPTION',
    'config.seeds: expected a list of addresses such as 10.0.0.4:7946',
  );
}
