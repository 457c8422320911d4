/** Reads the options of an agent from a YAML file. Errors have the file, line and column. */
import { dirname, resolve } from 'node:path';
import { z } from 'zod';
import { identitySchema, optionsSchema, tlsSchema } from '../../cluster/options/options-schema.ts';
import {
  choiceSetting,
  groupSetting,
  listSetting,
  secretsSetting,
  settingsObject,
  switchSetting,
  textSetting,
} from '../../cluster/options/setting-schema.ts';
import { isPemText } from '../../live/identity/pem-file.ts';
import { parseSettings } from '../../live/files/settings-file.ts';
import { expandHome, readOption, readTextFile } from '../../live/files/text-file.ts';
import { YamlFile } from '../../live/files/yaml-file.ts';
import { UsageError } from '../../core/index.ts';
import { servicesSetting } from '../services/configured-services.ts';
import { LOG_FORMATS, LOG_LEVELS } from './log-levels.ts';

const { signal: _signal, logger: _logger, ...joinOptions } = optionsSchema.shape;

/** All options of `joinCluster` that can be text, and those of the agent. */
const schema = settingsObject({
  ...joinOptions,
  name: optionsSchema.shape.name.optional(),
  // Flags can give the other files.
  tls: tlsSchema.partial().optional(),
  identity: identitySchema.partial().optional(),
  zone: textSetting,
  socket: textSetting,
  http: textSetting,
  httpHosts: listSetting(z.string()),
  httpTokens: secretsSetting('expected a role and a token, such as read:5Ls0…'),
  httpTokenFile: textSetting,
  httpCert: textSetting,
  httpKey: textSetting,
  allowImpairments: switchSetting,
  serveDns: textSetting,
  serveDnsDomain: textSetting,
  on: groupSetting(
    z.record(z.string(), z.string('expected a command'), 'expected `name: command`'),
  ),
  services: servicesSetting,
  log: choiceSetting(LOG_LEVELS),
  logFormat: choiceSetting(LOG_FORMATS),
});

/** Options in a file. Relative paths are resolved from the folder of the file. */
export type AgentConfig = z.output<typeof schema>;

const PATH_OPTIONS = [
  'dataDir',
  'secretFile',
  'socket',
  'httpTokenFile',
  'httpCert',
  'httpKey',
] as const;

export class ConfigFile {
  readonly config: AgentConfig;
  readonly #file: YamlFile;

  /** @throws UsageError BAD_OPTION; names file, line and column */
  constructor(path: string) {
    const content = readOption('--config', path, readTextFile);
    // All values stay text, because the schema reads them like flags.
    this.#file = new YamlFile(path, { content, textOnly: true });
    // Copies, because a slice of the text would keep all of it in memory, with its tokens.
    this.config = structuredClone(this.#withAbsolutePaths(parseSettings(this.#file, schema)));
    // It's half written, or its template has failed. The defaults would start another cluster.
    if (Object.keys(this.config).length === 0) {
      throw new UsageError('BAD_OPTION', `${path} sets no options: add some, or don't use it`);
    }
  }

  /** Adds the position in this file to an error about an option that the file sets. */
  withLocation(error: unknown): unknown {
    if (!(error instanceof UsageError)) return error;
    const option = /^([\w.]+): /.exec(error.message)?.[1]?.split('.') ?? [];
    const offset = this.#file.offsetOf(option) ?? this.#file.offsetOf(['tuning', ...option]);
    if (option.length === 0 || offset === undefined) return error;
    return this.#file.errorAt(offset, error.message, error);
  }

  #withAbsolutePaths(config: AgentConfig): AgentConfig {
    const folder = dirname(this.#file.path);
    const absolute = (path: string | undefined): string | undefined =>
      path === undefined || isPemText(path) ? path : resolve(folder, expandHome(path));
    const paths = PATH_OPTIONS.flatMap((option) => {
      const path = config[option];
      return path === undefined ? [] : [[option, absolute(path)] as const];
    });
    const groups = (['tls', 'identity'] as const).flatMap((option) => {
      const files = Object.entries(config[option] ?? {}).map(
        ([name, path]) => [name, absolute(path)] as const,
      );
      return files.length === 0 ? [] : [[option, Object.fromEntries(files)] as const];
    });
    return { ...config, ...Object.fromEntries(paths), ...Object.fromEntries(groups) };
  }
}
