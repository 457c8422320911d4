/** Changes options of a running agent. */
import { isDeepStrictEqual } from 'node:util';
import type { Cluster } from '../../cluster/cluster.ts';
import { checkOptions } from '../../cluster/options/options-schema.ts';
import type { Credentials } from '../../live/identity/credentials.ts';
import type { Keys } from '../../live/keys/keys.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import type { Tags } from '../../membership/members/member-info.ts';
import { dnsSettings } from '../dns/dns-options.ts';
import type { EventHooks } from '../hooks/event-hooks.ts';
import { httpSettings, type HttpSettings } from '../http/http-options.ts';
import { checkCertificate } from '../http/http-server.ts';
import { NO_ENCRYPTION } from '../../core/transport/keyring.ts';
import { keyringOf } from '../../live/net/secret.ts';
import type { ConfiguredServices } from '../services/configured-services.ts';
import { joinOptionsOf, type AgentOptions } from './agent-options.ts';

/** Names of the options that have changed. */
export interface ReloadedOptions {
  readonly applied: readonly string[];
  readonly needRestart: readonly string[];
  readonly warning?: string | undefined;
}

export interface ReloaderOptions {
  readonly cluster: Cluster;
  readonly keys: Keys;
  readonly credentials: Credentials;
  readonly eventCommands: EventHooks;
  readonly services: ConfiguredServices;
  /** Options that the agent started with. */
  readonly options: AgentOptions;
  readonly http: {
    /** Undefined without an HTTP API. */
    readonly settings: () => HttpSettings | undefined;
    readonly use: (settings: HttpSettings) => void;
  };
}

export class Reloader {
  readonly #agent: ReloaderOptions;
  #options: AgentOptions;

  constructor(agent: ReloaderOptions) {
    this.#agent = agent;
    this.#options = agent.options;
  }

  /**
   * Applies the options that differ from the last ones, if they can change at run time. An option
   * that is the same keeps what a command such as `hearsay tags` has set.
   *
   * @throws HearsayError if an option is wrong or the node is leaving, and nothing changes
   */
  apply(next: AgentOptions): ReloadedOptions {
    const { cluster, credentials, eventCommands, http, keys, services } = this.#agent;
    let changed = changedOptions(this.#options, next);
    const options = { ...this.#options, ...optionsAtRunTime(this.#options, next) };
    const { on = {}, tags = {} } = options;
    const { secret } = checkOptions(joinOptionsOf(next));
    const secrets = secret === undefined ? undefined : [secret].flat();
    httpSettings(next);
    dnsSettings(next);
    // The new keys and tokens must also suit the addresses of this process.
    const checked = checkOptions(joinOptionsOf(options));
    const settings = httpSettings(options);
    if (settings !== undefined) checkCertificate(settings);
    if (secrets !== undefined) checkReloadedKeys(secrets, keys, cluster.members.size);
    if (cluster.phase !== 'running') throw new HearsayError('NOT_RUNNING', 'this node is leaving');
    const useServices = services.prepare(options.services);
    const useCredentials = credentials.read(checked);
    if (changed.includes('on')) eventCommands.replaceAll(on);
    changed.push(...useCredentials());
    keys.file = options.secretFile;
    // A rotation changes keys and file without a reload, so the last options do not count here.
    if (secrets !== undefined && keys.configure(secrets)) changed.push('secret');
    else changed = changed.filter((option) => option !== 'secret');
    if (changed.includes('tags')) cluster.setTags({ ...tags, ...this.#keptZone(tags) });
    const isRenewed = !isDeepStrictEqual(http.settings()?.tls, settings?.tls);
    if (isRenewed) changed.push('httpCert');
    if (http.settings()?.generatedToken?.text !== settings?.generatedToken?.text)
      changed.push('httpTokens');
    if (settings !== undefined) http.use(settings);
    useServices();
    this.#options = options;
    const needRestart = changedOptions(options, next);
    const applied = [...new Set(changed)].filter((option) => !needRestart.includes(option));
    return { applied, needRestart, warning: secrets && staleKeysWarning(secrets, keys) };
  }

  /** The zone is an option of its own, so a change of other tags does not move the node back. */
  #keptZone(next: Tags): Tags {
    const { tags, tuning } = this.#options;
    const { zone } = this.#agent.cluster.self.tags;
    const isKept = tuning?.zones === true && tags?.['zone'] === next['zone'];
    return isKept && zone !== undefined ? { zone } : {};
  }
}

/** Returns the options of `next` that can change at run time. */
function optionsAtRunTime(before: AgentOptions, next: AgentOptions): Partial<AgentOptions> {
  const { allowImpairments, httpHosts, on, services, tags } = next;
  // A file that is damaged or half written must not remove the protection of this node.
  const { httpTokens = before.httpTokens, secret = before.secret } = next;
  const { secretFile } = next.secret === undefined ? before : next;
  // TLS, identities and HTTPS can begin and end only with a restart.
  const tls = before.tls && (next.tls ?? before.tls);
  const identity = before.identity && (next.identity ?? before.identity);
  const protection = { httpTokens, identity, secret, secretFile, tls };
  const options = { allowImpairments, httpHosts, on, services, tags, ...protection };
  if (before.httpCert === undefined || next.httpCert === undefined) return options;
  return { ...options, httpCert: next.httpCert, httpKey: next.httpKey };
}

function changedOptions(before: AgentOptions, next: AgentOptions): string[] {
  const names = new Set([...Object.keys(before), ...Object.keys(next)] as (keyof AgentOptions)[]);
  const togglesZones = before.tuning?.zones !== next.tuning?.zones;
  return [...names]
    .filter((name) => name !== 'logger' && name !== 'signal' && name !== 'secretFile')
    .filter((name) => !isDeepStrictEqual(before[name], next[name]))
    .map((name) => (name === 'tuning' && togglesZones ? 'zone' : name));
}

// Compares the keys of a reload with those in use, because a file can be older than a rotation.

/**
 * @param members number of live members, including this node
 * @throws UsageError BAD_SECRET, or BAD_KEY if the keys would cut this node off
 */
function checkReloadedKeys(secrets: readonly string[], keys: Keys, members: number): void {
  keyringOf(secrets);
  const own = keys.secrets();
  if (keys.isConfigured(secrets) || secrets.some((secret) => own.includes(secret))) return;
  if (members === 1 && own[0] === NO_ENCRYPTION.fingerprint) return; // The first key of a cluster.
  throw new UsageError(
    'BAD_KEY',
    `secret: none of these keys match, so this daemon (using ${usedKey(keys)}) would be ` +
      'cut off: include the current key too, or change it with `hearsay keys`',
  );
}

/** Undefined if a restart would find the key in use. */
function staleKeysWarning(secrets: readonly string[], keys: Keys): string | undefined {
  if (secrets.includes(keys.secrets()[0]!)) return undefined;
  const text = `the configured secret is stale, because it lacks the key in use (${usedKey(keys)})`;
  return `${text}: update it before the next start`;
}

function usedKey(keys: Keys): string {
  return keys.list().find(({ used }) => used)!.fingerprint;
}
