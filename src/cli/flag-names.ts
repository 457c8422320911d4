/** Flags and arguments by the option names that the library uses in its texts. */
const FLAG_BY_OPTION: Readonly<Record<string, string>> = {
  name: '--name',
  cluster: '--cluster',
  bind: '--bind',
  advertise: '--advertise',
  transport: '--transport',
  dns: '--dns',
  seeds: '--join',
  seedsStaleMs: '--join-stale',
  tags: '--tag',
  preset: '--preset',
  dataDir: '--data-dir',
  joinTimeoutMs: '--join-timeout',
  leaveTimeoutMs: '--leave-timeout',
  startAloneAfterMs: '--start-alone-after',
  retry: '--retry',
  secret: '--secret',
  insecure: '--insecure',
  force: '--force',
  trace: '--trace',
  http: '--http',
  httpHosts: '--http-host',
  httpTokens: '--http-token-file',
  httpTokenFile: '--http-token-file',
  httpCert: '--http-cert',
  httpKey: '--http-key',
  serveDns: '--serve-dns',
  on: '--on',
  seed: '--seed',
  // Only of `observeCluster`:
  intervalMs: '--interval',
  key: '--key',
  nodes: 'node',
  password: '--password',
  timeoutMs: '--timeout',
  tls: '--tls',
  username: '--user',
};

export function flagOf(option: string): string | undefined {
  return Object.hasOwn(FLAG_BY_OPTION, option) ? FLAG_BY_OPTION[option] : undefined;
}

export function kebabCase(option: string): string {
  return option.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** Returns the flag for an option of `joinCluster`, or for a name that other programs use. */
export function flagMeantBy(name: string): string | undefined {
  return FLAG_BY_OTHER_NAME.get(name) ?? flagOf(name);
}

const FLAG_BY_OTHER_NAME: ReadonlyMap<string, string> = new Map([
  ['host', '--bind'],
  ['log-level', '--log'],
  ['port', '--bind'],
  ['seed', '--join'],
]);

/** Replaces options in advice by their flags: "set `retry`" becomes "set --retry". */
export function withFlagNames(text: string): string {
  const toFlag = (whole: string, option: string): string => flagOf(option) ?? whole;
  return text.replaceAll(NAMED_OPTION, toFlag).replaceAll(OPTION_IN_ADVICE, toFlag);
}

const NAMED_OPTION = /the `(\w+)` option/g;
const OPTION_IN_ADVICE =
  /(?:the option |(?<=(?:\b(?:set|give|give a|this|of|and|or|leave out|raise|same)|`,) ))`(\w+)`/g;
