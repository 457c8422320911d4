import type { JoinClusterOptions } from '../../cluster/options/join-cluster-options.ts';
import { optionsSchema } from '../../cluster/options/options-schema.ts';
import type { DnsOptions } from '../dns/dns-options.ts';
import type { CommandsByEvent } from '../hooks/event-hooks.ts';
import type { HttpOptions } from '../http/http-options.ts';
import type { ServiceConfig } from '../services/configured-services.ts';

export interface AgentOptions extends JoinClusterOptions, HttpOptions, DnsOptions {
  /** Path of the control socket. Default: derived from the name. */
  readonly socket?: string | undefined;
  /** Shell commands by the query or event that they handle. */
  readonly on?: CommandsByEvent | undefined;
  /** Services that the agent offers and checks. */
  readonly services?: readonly ServiceConfig[] | undefined;
}

/** Returns only the options of `joinCluster`. */
export function joinOptionsOf(options: AgentOptions): JoinClusterOptions {
  const names = new Set(Object.keys(optionsSchema.shape));
  const joinOptions = Object.entries(options).filter(([name]) => names.has(name));
  return Object.fromEntries(joinOptions) as unknown as JoinClusterOptions;
}
