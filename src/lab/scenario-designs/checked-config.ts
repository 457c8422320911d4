import { UsageError, parseAddress } from '../../core/index.ts';
import { nearestName } from '../../core/setting-text.ts';
import type { GivenConfig } from '../../sim/scenario-nodes.ts';

/** Checks names and types of options. The design checks their ranges. */
export function checkedConfig<C>(
  given: GivenConfig,
  defaults: Omit<C, 'name'>,
): Partial<C> & { readonly name: string } {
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
    if (typeof value !== wanted) {
      throw new UsageError('BAD_OPTION', `config.${option}: give a ${wanted}, not ${typeof value}`);
    }
  }
  return given as Partial<C> & GivenConfig;
}

function checkSeeds(value: unknown): void {
  const isRight =
    Array.isArray(value) &&
    value.every((seed) => typeof seed === 'string' && parseAddress(seed) === seed);
  if (isRight) return;
  throw new UsageError(
    'BAD_OPTION',
    'config.seeds: give a list of addresses such as 10.0.0.4:7946',
  );
}
