/** Merges the options of an agent: flags and environment first, then the file, then defaults. */
import type { Command } from 'commander';
import type { AgentOptions } from '../../agent/options/agent-options.ts';
import type { AgentConfig } from '../../agent/options/config-file.ts';
import type { CheckedOptions } from '../../cluster/options/join-cluster-options.ts';
import { parseSwitch, parseTags, splitList } from '../../core/setting-text.ts';
import { applicationAt } from '../../live/discovery/application.ts';
import { isOn, type Variables } from '../../live/discovery/plan.ts';
import { savedName } from '../../live/disk/data-dir-owner.ts';
import { readSecretFile } from '../../live/keys/secret-file.ts';
import { readOption, readSecretText } from '../../live/files/text-file.ts';
import { definedOnly } from '../../core/defined-only.ts';
import { UsageError, HearsayError } from '../../core/index.ts';
import { isPackage } from '../control/clusters-here.ts';
import { ignoredVariables } from '../environment.ts';
import { repeatedFlagWarnings } from '../repeated-flags.ts';
import type { Agent } from '../../agent/agent.ts';
import type { ReloadedOptions } from '../../agent/options/reload.ts';
import { zoneOptions } from './agent-zone.ts';
import { StderrLog, type LogFormat, type LogLevel } from './stderr-log.ts';
import { hashedTokens } from '../../agent/http/tokens.ts';

export interface AgentFlags extends Pick<
  CheckedOptions,
  'name' | 'cluster' | 'bind' | 'advertise' | 'transport' | 'preset' | 'dataDir'
> {
  readonly config?: string;
  readonly dns?: readonly string[];
  readonly join: readonly string[];
  readonly joinStale?: number;
  readonly tag: readonly string[];
  readonly zone?: string;
  readonly joinTimeout: number;
  readonly leaveTimeout: number;
  readonly startAloneAfter?: number;
  readonly retry?: boolean;
  readonly socket?: string;
  readonly http?: string;
  readonly httpHost?: readonly string[];
  readonly httpTokenFile?: string;
  readonly httpCert?: string;
  readonly httpKey?: string;
  readonly allowImpairments?: boolean;
  readonly serveDns?: string;
  readonly serveDnsDomain?: string;
  readonly on: Readonly<Record<string, string>>;
  readonly secret?: readonly string[];
  readonly secretFile?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsCa?: string;
  readonly identityKey?: string;
  readonly identityCert?: string;
  readonly identityTrust?: string;
  readonly insecure?: boolean;
  readonly log: LogLevel;
  readonly logFormat: LogFormat;
  readonly json?: boolean;
  readonly withParent?: boolean;
}

/** Options of an agent that logs to standard error. */
export interface AgentCommandOptions extends AgentOptions {
  readonly logger: StderrLog;
}

/** Reads the configuration file and calls `use`. Errors name the place in the file. */
export async function withAgentOptions<R>(
  command: Command,
  flags: AgentFlags,
  use: (options: AgentCommandOptions) => R | Promise<R>,
): Promise<R> {
  if (flags.config === undefined) return use(agentOptions(command, flags, {}));
  const { ConfigFile } = await import('../../agent/options/config-file.ts');
  const file = new ConfigFile(flags.config);
  try {
    return await use(agentOptions(command, flags, file.config));
  } catch (error) {
    throw file.withLocation(error);
  }
}

/**
 * @param file validated content of the configuration file
 * @throws UsageError BAD_OPTION
 */
function agentOptions(command: Command, flags: AgentFlags, file: AgentConfig): AgentCommandOptions {
  const { log, logFormat, secret, secretFile, httpTokens, httpTokenFile, zone, ...others } = file;
  const sourceOf = (flag: keyof AgentFlags) => command.getOptionValueSource(flag);
  /** Undefined unless the flag is set on the command line or in the environment. */
  const given = <K extends keyof AgentFlags>(flag: K): AgentFlags[K] | undefined =>
    ['cli', 'env'].includes(sourceOf(flag) ?? '') ? flags[flag] : undefined;
  const list = (flag: 'bind' | 'dns' | 'httpHost' | 'join' | 'secret'): string[] | undefined => {
    const texts = given(flag);
    return texts === undefined ? undefined : [texts].flat().flatMap(splitList);
  };
  const milliseconds = (flag: 'joinStale' | 'joinTimeout' | 'leaveTimeout' | 'startAloneAfter') => {
    const seconds = given(flag);
    return seconds && seconds * 1000;
  };
  const tags = given('tag');
  const dataDir = given('dataDir') ?? file.dataDir;
  // The host name of a container changes when it is created again with the same volume.
  const saved = dataDir === undefined ? undefined : savedName(dataDir);
  const name = (given('name') ?? file.name ?? saved ?? flags.name).trim();
  const fromFlags: Omit<AgentOptions, 'name' | 'socket'> = {
    cluster: given('cluster'),
    bind: list('bind'),
    advertise: given('advertise'),
    transport: given('transport'),
    dns: list('dns'),
    seeds: list('join'),
    seedsStaleMs: milliseconds('joinStale'),
    tags: tags && parseTags(tags),
    preset: given('preset'),
    dataDir,
    joinTimeoutMs: milliseconds('joinTimeout'),
    leaveTimeoutMs: milliseconds('leaveTimeout'),
    startAloneAfterMs: milliseconds('startAloneAfter'),
    retry: given('retry') ?? environmentSwitch('HEARSAY_RETRY'),
    insecure: given('insecure') ?? environmentSwitch('HEARSAY_INSECURE'),
    http: given('http'),
    httpHosts: list('httpHost'),
    httpCert: given('httpCert'),
    httpKey: given('httpKey'),
    allowImpairments: given('allowImpairments'),
    serveDns: given('serveDns'),
    serveDnsDomain: given('serveDnsDomain'),
    on: given('on'),
  };
  const logger = new StderrLog(
    given('log') ?? log ?? flags.log,
    given('logFormat') ?? logFormat ?? flags.logFormat,
  );
  checkUnusedSources(logger, command, fromFlags.seeds ?? file.seeds ?? []);
  return {
    ...others,
    ...definedOnly(fromFlags),
    ...zoneOptions(
      { zone: flags.zone, tags: fromFlags.tags, sourceOf },
      { ...others, zone },
      logger,
    ),
    name,
    socket: flags.socket ?? file.socket,
    secret:
      readSecrets(list('secret'), '--secret-file', flags.secretFile) ??
      readSecrets(secret, 'secretFile', secretFile),
    secretFile: flags.secretFile ?? (given('secret') ? undefined : secretFile),
    ...credentialOptions(flags, file),
    httpTokens: hashedTokens(
      tokensIn(given('httpTokenFile') ?? httpTokenFile) ?? tokensOf(process.env) ?? httpTokens,
    ),
    logger,
  };
}

/** @throws UsageError BAD_OPTION for a variable that is misspelled, or that an agent can't obey */
function checkUnusedSources(logger: StderrLog, command: Command, seeds: readonly string[]): void {
  const ignored = ignoredVariables(process.env, settingsOf(command));
  if (ignored.length > 0) throw new UsageError('BAD_OPTION', ignored.join('; '));
  // With seeds, the agent finds its cluster, and the variable is for an application beside it.
  const variable = seeds.length === 0 ? applicationVariable(process.env) : undefined;
  if (variable !== undefined) {
    throw new UsageError(
      'BAD_OPTION',
      `a daemon can't find an application through ${variable}: pass --join, or unset the ` +
        'variable to start a separate cluster; commands such as `hearsay members` need no daemon',
    );
  }
  if (process.env['HEARSAY_REFEREE'])
    logger.warn('the variable HEARSAY_REFEREE has no effect on a daemon');
  for (const text of repeatedFlagWarnings(command)) logger.warn(text);
}

/** Returns the variable that asks to find the processes of an application without seeds. */
function applicationVariable(variables: Variables): string | undefined {
  if (variables['HEARSAY_REFEREE']) return 'HEARSAY_REFEREE';
  // Outside a package it names no application, as in a shell of a development container.
  const isAsked =
    isOn('HEARSAY_ONE_MACHINE', variables) && isPackage(applicationAt(process.cwd(), variables));
  return isAsked ? 'HEARSAY_ONE_MACHINE' : undefined;
}

/** A group can lack a file. The node refuses it then. */
function credentialOptions(
  flags: AgentFlags,
  file: AgentConfig,
): Required<Pick<AgentOptions, 'tls' | 'identity'>> {
  const merged = (inFile: object | undefined, fromFlags: object): object | undefined => {
    const given = definedOnly(fromFlags);
    return Object.keys(given).length === 0 ? inFile : { ...inFile, ...given };
  };
  const tls = { cert: flags.tlsCert, key: flags.tlsKey, ca: flags.tlsCa };
  const identity = { key: flags.identityKey, cert: flags.identityCert, trust: flags.identityTrust };
  return {
    tls: merged(file.tls, tls) as AgentOptions['tls'],
    identity: merged(file.identity, identity) as AgentOptions['identity'],
  };
}

/** Returns all lines, so that an error can name the line. */
function tokensIn(path: string | undefined): readonly string[] | undefined {
  if (path === undefined) return undefined;
  return readOption('httpTokenFile', path, readSecretText).split('\n');
}

function tokensOf({ HEARSAY_HTTP_TOKENS: text }: NodeJS.ProcessEnv): string[] | undefined {
  return text === undefined ? undefined : splitList(text);
}

/** Returns the environment variables of a command, and its flags without one. */
function settingsOf(command: Command): string[] {
  const settings = command.options.flatMap(({ envVar, long }) => envVar ?? long ?? []);
  return ['HEARSAY_RETRY', 'HEARSAY_INSECURE', 'HEARSAY_HTTP_TOKENS', ...settings];
}

/**
 * Undefined if no secret is given. An empty one is returned as an empty list, which is refused.
 *
 * @param option name of the option for `path`
 */
function readSecrets(
  given: readonly string[] | undefined,
  option: string,
  path: string | undefined,
): readonly string[] | undefined {
  if (path === undefined) return given;
  if (given !== undefined) {
    throw new UsageError('BAD_OPTION', 'secret: pass --secret or --secret-file, not both');
  }
  return readSecretFile(option, path);
}

/** Reads a switch from the environment. Undefined if it is not set. */
function environmentSwitch(variable: string): boolean | undefined {
  const text = process.env[variable] ?? '';
  const value = parseSwitch(text);
  if (value !== undefined || text === '') return value;
  throw new UsageError('BAD_OPTION', `${variable}: expected 1 or 0, not ${text}`);
}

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
    const { applied, needRestart, warning } = await withAgentOptions(command, flags, reload);
    const text = `reloaded: ${applied.join(', ') || 'nothing'} changed`;
    const restart =
      needRestart.length > 0 && `restart the daemon to change ${needRestart.join(', ')}`;
    const warnings = [restart, warning].filter(Boolean);
    log.result(warnings.length === 0 ? 'info' : 'warn', [text, ...warnings].join('; '));
  } catch (error) {
    const text = error instanceof HearsayError ? error.message : String(error);
    log.result('error', `reload failed, so nothing changed: ${text}`);
  }
}
