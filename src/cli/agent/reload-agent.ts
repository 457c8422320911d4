import type { Command } from 'commander';
import type { Agent } from '../../agent/agent.ts';
import type { ReloadedOptions } from '../../agent/options/reload.ts';
import { HearsayError } from '../../core/index.ts';
import { withAgentOptions, type AgentCommandOptions, type AgentFlags } from './agent-options.ts';
import type { StderrLog } from './stderr-log.ts';

/** Reads the options of an agent again, applies them and logs the result in one line. */
export async function reloadAgent(
  agent: Agent,
  log: StderrLog,
  command: Command,
  flags: AgentFlags,
): Promise<void> {
  try {
    const reload = (next: AgentCommandOptions): ReloadedOptions => {
      const changed = agent.reload(next);
      return { ...changed, applied: [...changed.applied, ...log.copySettings(next.logger)] };
    };
    const { applied, needRestart, warning } = await withAgentOptions(command, flags, reload, true);
    const text = `reloaded: ${applied.join(', ') || 'nothing'} changed`;
    const restart =
      needRestart.length > 0 && `restart the agent to change ${needRestart.join(', ')}`;
    const warnings = [restart, warning].filter(Boolean);
    log.result(warnings.length === 0 ? 'info' : 'warn', [text, ...warnings].join('; '));
  } catch (error) {
    const text = error instanceof HearsayError ? error.message : String(error);
    log.result('error', `not reloaded, nothing changed: ${text}`);
  }
}
