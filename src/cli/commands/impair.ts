import { Option, type Command } from 'commander';
import { splitList } from '../../core/setting-text.ts';
import type { ImpairmentSettings } from '../../core/network/impairment-settings.ts';
import { addControlOptions, print, withAgent } from '../control/control-options.ts';
import type { ControlFlags } from '../control/control-options.ts';
import { parseFraction, parseMilliseconds, exitWithUsageError } from '../flags.ts';
import { impairmentsText } from '../text/impairments-text.ts';

interface ImpairFlags extends ControlFlags {
  readonly loss?: number;
  readonly delay?: number;
  readonly jitter?: number;
  readonly cut?: string[];
  readonly block?: ('udp' | 'tcp')[];
  readonly reject?: boolean;
  readonly direction?: 'in' | 'out' | 'both';
  readonly off?: boolean;
}

export function registerImpair(program: Command): void {
  const command = addControlOptions(program.command('impair'));
  command
    .description('inject packet loss, latency or a partition on one daemon')
    .option('--loss <p>', 'fraction of packets to drop, below 1', parseFraction)
    .option('--delay <time>', 'delay each packet', parseMilliseconds)
    .option('--jitter <time>', 'maximum random extra delay', parseMilliseconds)
    .option('--cut <address...>', 'block all traffic with these ip:port or IP addresses')
    .addOption(new Option('--block <protocol...>', 'block a protocol').choices(['udp', 'tcp']))
    .option('--reject', 'refuse blocked connections immediately instead of dropping packets')
    .addOption(
      new Option('--direction <way>', 'which traffic to impair (default: both)').choices([
        'in',
        'out',
        'both',
      ]),
    )
    .option('--off', 'clear all impairments')
    .addHelpText(
      'after',
      `
New settings replace all earlier ones. Run without options to see the current
settings. A cut breaks TCP connections, while loss only slows them down.
Restarting the daemon clears all impairments.

Examples:
  hearsay impair --name web-2 --loss 0.1 --delay 20ms
  hearsay impair --cut 10.0.0.4:7946 10.0.0.5
  hearsay impair --block tcp
  hearsay impair --off`,
    )
    .action(async (flags: ImpairFlags) => {
      const wanted = parseImpairments(flags);
      if (flags.off === true && wanted !== undefined) {
        exitWithUsageError(
          command,
          '--off',
          'clears all impairments, so it cannot be combined with other options',
        );
      }
      const settings = await withAgent(flags, async (client) =>
        wanted === undefined && flags.off !== true
          ? client.impairments()
          : client.impair(wanted ?? {}),
      );
      print(flags, settings, [impairmentsText(settings)]);
    });
}

/** Undefined if no impairment is given. */
function parseImpairments(flags: ImpairFlags): ImpairmentSettings | undefined {
  const { block, delay: delayMs, direction, jitter: jitterMs, loss } = flags;
  const mode = flags.reject === true ? 'reject' : undefined;
  const cut = flags.cut?.flatMap(splitList);
  const settings = { loss, delayMs, jitterMs, cut, block, mode, direction } as const;
  return Object.values(settings).some((value) => value !== undefined) ? settings : undefined;
}
