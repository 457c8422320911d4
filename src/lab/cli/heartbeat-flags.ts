/** Options for the times of the textbook protocol. */
import type { Command } from 'commander';
import { exitWithUsageError, parseMilliseconds } from '../../cli/flags.ts';
import { HEARTBEAT_DEFAULTS, type HeartbeatConfig } from '../../systems/heartbeat/config.ts';
import type { CommonFlags } from './design-flags.ts';
import { ownDesign } from './own/loaded-design.ts';

export interface TimeFlags extends Pick<CommonFlags, 'design'> {
  readonly interval?: number;
  readonly heartbeatInterval?: number;
  readonly suspectAfter?: number;
  readonly deadAfter?: number;
}

export function addTimeFlags(command: Command): Command {
  return command
    .optionsGroup('Options of the heartbeat protocol:')
    .option('--interval <time>', 'length of a round (default: 500ms)', parseMilliseconds)
    .option(
      '--heartbeat-interval <time>',
      'time between two heartbeats of a node (default: 1s)',
      parseMilliseconds,
    )
    .option(
      '--suspect-after <time>',
      'silence until a suspicion (default: 10 rounds or 5 heartbeats, at least 5s)',
      parseMilliseconds,
    )
    .option(
      '--dead-after <time>',
      'silence until a death (default: twice that)',
      parseMilliseconds,
    );
}

export function hasTimes(flags: TimeFlags): boolean {
  const { interval, heartbeatInterval, suspectAfter, deadAfter } = flags;
  return (interval ?? heartbeatInterval ?? suspectAfter ?? deadAfter) !== undefined;
}

export function timesOf(command: Command, flags: TimeFlags): Partial<HeartbeatConfig> {
  if (ownDesign() !== undefined) {
    if ((flags.heartbeatInterval ?? flags.suspectAfter ?? flags.deadAfter) === undefined) return {};
    exitWithUsageError(
      command,
      '--design',
      'a file names its own times: use --set, such as --set deadMs=5s',
    );
  }
  if (flags.design !== 'heartbeat' && hasTimes(flags)) {
    exitWithUsageError(command, '--design', 'only heartbeat takes times here: use `sim sweep`');
  }
  const { interval = HEARTBEAT_DEFAULTS.gossipIntervalMs } = flags;
  const { heartbeatInterval = HEARTBEAT_DEFAULTS.heartbeatIntervalMs } = flags;
  const silenceMs = Math.max(10 * interval, 5 * heartbeatInterval);
  const { suspectAfter = Math.max(silenceMs, HEARTBEAT_DEFAULTS.failureTimeoutMs) } = flags;
  const { deadAfter = 2 * suspectAfter } = flags;
  if (interval < 10) exitWithUsageError(command, '--interval', 'give at least 10ms, such as 1s');
  if (heartbeatInterval < 10 || heartbeatInterval > 3_600_000)
    exitWithUsageError(command, '--heartbeat-interval', 'give 10ms to 1h, such as 1s');
  if (suspectAfter < 20)
    exitWithUsageError(command, '--suspect-after', 'give at least 20ms, such as 5s');
  if (deadAfter <= suspectAfter) {
    exitWithUsageError(
      command,
      '--dead-after',
      `give more than --suspect-after, ${suspectAfter}ms`,
    );
  }
  return {
    gossipIntervalMs: interval,
    heartbeatIntervalMs: heartbeatInterval,
    failureTimeoutMs: suspectAfter,
    cleanupTimeoutMs: deadAfter,
  };
}
