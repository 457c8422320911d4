import type { ConnectionOptions } from 'node:tls';
import { z } from 'zod';
import { groupSetting, settingsObject, textSetting } from '../../cluster/options/setting-schema.ts';
import { UsageError } from '../../core/index.ts';
import { parseSwitch } from '../../core/setting-text.ts';
import { checkedSecureContext } from '../../live/net/secure-context.ts';
import type { ObserveTls } from './observe-options.ts';

const PEM = 'expected the contents of a PEM file, including its -----BEGIN line';
/** Never prints the value, because it can be a private key. */
const pemSetting = z.string(PEM).includes('-----BEGIN ', PEM).optional();

const tlsGroup = settingsObject({
  ca: pemSetting,
  cert: pemSetting,
  key: pemSetting,
  servername: textSetting,
} satisfies Record<keyof ObserveTls, z.ZodType>);

/** Returns `true` as an empty group, and `false` as not given. */
export const tlsSetting = z.preprocess((given) => {
  const isOn = typeof given === 'string' ? parseSwitch(given) : given;
  if (typeof isOn !== 'boolean') return given;
  return isOn ? {} : undefined;
}, groupSetting(tlsGroup));

/**
 * Reads certificates and keys once, for all connections.
 *
 * @throws UsageError BAD_OPTION
 */
export function tlsConnectionOptions(tls: z.infer<typeof tlsGroup>): ConnectionOptions {
  const { servername, ca, cert, key } = tls;
  if ((cert === undefined) !== (key === undefined)) {
    throw new UsageError('BAD_OPTION', 'tls: set `cert` and `key` together');
  }
  try {
    const secureContext = checkedSecureContext({ ca, cert, key });
    return servername === undefined ? { secureContext } : { secureContext, servername };
  } catch (error) {
    const why = (error as Error).message;
    throw new UsageError('BAD_OPTION', `tls: the certificate or key is not valid (${why})`);
  }
}
