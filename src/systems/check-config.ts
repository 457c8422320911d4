import { UsageError, textBytes } from '../core/index.ts';

/** Longest name of a member, in all designs. */
export const NAME_BYTES_MAX = 128;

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
    throw new UsageError('BAD_OPTION', `name: give 1 to ${NAME_BYTES_MAX} bytes, not ${nameBytes}`);
  }
  for (const [option, [low, high]] of Object.entries<readonly [number, number]>(ranges as never)) {
    const value = config[option as keyof C] as number;
    if (!(value >= low && value <= high)) {
      throw new UsageError('BAD_OPTION', `${option}: give ${low} to ${high}, not ${value}`);
    }
  }
  return config;
}
