import { PORT_DEFAULT, type JoinClusterOptions } from '../api/index.ts';
import type { CheckedOptions } from '../api/join-cluster-options.ts';
import { checkOptions } from '../api/options-schema.ts';
import {
  hearsayConfig,
  simulatedIdentity,
  type HearsayConfig,
  type Role,
} from '../designs/hearsay/index.ts';
import { parseHostPort, type HostPort } from '../wire/index.ts';

/** Options of a node in a simulated world. `dns` and `transport` have no effect there. */
export interface NormalizedOptions extends Omit<CheckedOptions, 'bind' | 'advertise'> {
  readonly bind: HostPort;
  /** Port 0 stands for the port of `bind`. */
  readonly advertise: HostPort | undefined;
  readonly config: HearsayConfig;
}

/** @throws UsageError for the same options as on a real network, except a bad `secret` */
export function normalizeOptions(
  given: JoinClusterOptions,
  role: boolean | Role = false,
): NormalizedOptions {
  const options = checkOptions(given);
  const { name, tags, preset, tuning, advertise } = options;
  // A simulated machine has one address, so only the first `bind` counts.
  const [bind = ''] = [options.bind].flat();
  const identity =
    role === false ? undefined : simulatedIdentity(name, role === true ? {} : { role });
  return {
    ...options,
    bind: parseHostPort(bind, PORT_DEFAULT)!,
    advertise: advertise === undefined ? undefined : parseHostPort(advertise, 0),
    config: hearsayConfig({ ...tuning, name, tags, identity }, preset),
  };
}
