import { hostname } from 'node:os';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { LOG_FORMATS, LOG_LEVELS } from '../../agent/options/log-levels.ts';
import { HOOK_EVENTS } from '../../agent/membership/member-events.ts';
import { OPTION_DEFAULTS } from '../../cluster/options/join-cluster-options.ts';
import { expandHome } from '../../live/files/text-file.ts';
import { parseSeconds, variableOption } from '../flags.ts';
import type { AgentFlags } from '../agent/agent-options.ts';

export function registerAgent(program: Command, run = loadAndRun): void {
  const command = program.command('agent');
  for (const option of OPTIONS) command.addOption(option);
  command
    .description('run a node until `hearsay leave`, SIGTERM or SIGINT')
    .addHelpText('after', HELP)
    .action(async (flags: AgentFlags) => {
      try {
        await run(command, flags);
      } finally {
        // An open standard input would keep the process running.
        if (flags.withParent === true) process.stdin.destroy();
      }
    });
}

async function loadAndRun(command: Command, flags: AgentFlags): Promise<void> {
  const { runAgent } = await import('../agent/run-agent.ts');
  await runAgent(command, flags);
}

/** In the order of the help. */
const OPTIONS: readonly Option[] = [
  variableOption('--config <file>', 'YAML or JSON; flags and environment take precedence'),
  variableOption('--name <name>', 'node name, unique in the cluster; saved in --data-dir').default(
    hostname(),
  ),
  variableOption(
    '--cluster <name>',
    'cluster name; nodes from other clusters are rejected',
  ).default(OPTION_DEFAULTS.cluster),
  variableOption(
    '--bind <ip:port...>',
    'UDP and TCP address, one per IP family; port 0 picks a free one',
  ).default(OPTION_DEFAULTS.bind),
  variableOption(
    '--advertise <host:port>',
    'address that other members connect to, for example behind NAT',
  ),
  variableOption('--transport <protocol>', 'use tcp if the network blocks UDP')
    .choices(['udp', 'tcp'])
    .default(OPTION_DEFAULTS.transport),
  variableOption('--join <host:port...>', 'seed addresses of the cluster to join').default(
    [],
    'none',
  ),
  variableOption(
    '--join-stale <seconds>',
    'for locks: declare that the --join DNS names list every process and lag by at most this long',
  ).argParser(parseSeconds),
  variableOption('--dns <ip:port...>', "DNS servers (default: the system's)"),
  new Option('--tag <key=value...>', 'node tags, visible to all members')
    .env('HEARSAY_TAGS')
    .default([], 'none'),
  variableOption('--zone <name>', 'keep most traffic in this zone; sets the zone tag'),
  variableOption('--preset <preset>', 'timeouts and intervals for this kind of network')
    .choices(['lan', 'wan', 'local'])
    .default(OPTION_DEFAULTS.preset),
  variableOption('--data-dir <path>', 'keep members and state across restarts'),
  variableOption(
    '--join-timeout <seconds>',
    'exit with an error if no seed responds within this time',
  )
    .argParser(parseSeconds)
    .default(OPTION_DEFAULTS.joinTimeoutMs / 1000),
  variableOption('--leave-timeout <seconds>', 'time allowed to hand off data when leaving')
    .argParser(parseSeconds)
    .default(OPTION_DEFAULTS.leaveTimeoutMs / 1000),
  variableOption(
    '--start-alone-after <seconds>',
    'start a new cluster with an empty map if no seed responds within this time',
  ).argParser(parseSeconds),
  new Option('--retry', 'keep retrying until a seed responds'),
  variableOption('--socket <path>', 'control socket (default: derived from the name)').argParser(
    expandHome,
  ),
  variableOption(
    '--http <host:port>',
    'serve the HTTP API and the dashboard; a bare port binds to localhost',
  ),
  variableOption(
    '--http-host <name...>',
    "additional host names for the HTTP API, such as a proxy's",
  ),
  variableOption(
    '--http-token-file <path>',
    'file with one role and token per line (default: a generated admin token)',
  ),
  variableOption('--http-cert <path>', 'TLS certificate for the HTTP API, in PEM format'),
  variableOption('--http-key <path>', 'private key for --http-cert'),
  new Option('--allow-impairments', 'let HTTP clients simulate network faults on this node'),
  variableOption(
    '--serve-dns <ip:port>',
    'answer DNS queries for NAME.service.hearsay; a bare port binds to localhost',
  ),
  variableOption('--serve-dns-domain <domain>', 'domain to use instead of hearsay, such as consul'),
  variableOption(
    '--secret <base64...>',
    'encryption keys; the first encrypts, and any can decrypt (default: generated, for loopback)',
  ),
  variableOption('--secret-file <path>', 'file with one key per line'),
  new Option(
    '--insecure',
    'generate no secret or token: anyone who can reach the daemon controls it',
  ),
  variableOption('--tls-cert <path>', 'X.509 certificate for TLS between nodes'),
  variableOption('--tls-key <path>', 'private key for --tls-cert'),
  variableOption('--tls-ca <path>', 'CA certificates used to verify other nodes'),
  variableOption('--identity-key <path>', "key that signs this node's data"),
  variableOption(
    '--identity-cert <path>',
    'certificate for that key, from `hearsay identity issue`',
  ),
  variableOption('--identity-trust <path>', 'YAML file with authorities or an allow list'),
  new Option(
    '--on <name=command...>',
    'run a shell command for a query, for event:TOPIC, or for an event such as member-failed',
  )
    .argParser(parseEventCommand)
    .default({}, 'none'),
  new Option('--log <level>', 'log level on stderr').choices(LOG_LEVELS).default('warn'),
  variableOption('--log-format <format>', 'format of each log line')
    .choices(LOG_FORMATS)
    .default('text'),
  new Option('--json', 'print the ready message as JSON'),
  new Option('--with-parent', 'leave when standard input ends').hideHelp(),
];

const HELP = `
Without --join the daemon starts a new cluster.

Environment variables for the options:
  HEARSAY_ADVERTISE HEARSAY_CLUSTER HEARSAY_CONFIG HEARSAY_DATA_DIR
  HEARSAY_HTTP HEARSAY_HTTP_CERT HEARSAY_HTTP_KEY HEARSAY_HTTP_TOKEN_FILE
  HEARSAY_IDENTITY_CERT HEARSAY_IDENTITY_KEY HEARSAY_IDENTITY_TRUST
  HEARSAY_INSECURE=1 HEARSAY_JOIN_TIMEOUT HEARSAY_LEAVE_TIMEOUT
  HEARSAY_JOIN_STALE HEARSAY_LOG_FORMAT HEARSAY_NAME
  HEARSAY_PRESET HEARSAY_RETRY=1 HEARSAY_SECRET_FILE HEARSAY_SERVE_DNS
  HEARSAY_SERVE_DNS_DOMAIN HEARSAY_SOCKET
  HEARSAY_START_ALONE_AFTER HEARSAY_TLS_CA HEARSAY_TLS_CERT HEARSAY_TLS_KEY
  HEARSAY_TRANSPORT HEARSAY_ZONE
These accept comma-separated lists:
  HEARSAY_BIND HEARSAY_DNS HEARSAY_HTTP_HOST HEARSAY_HTTP_TOKENS HEARSAY_JOIN
  HEARSAY_SECRET HEARSAY_TAGS

In the YAML file, --join-timeout 30 becomes joinTimeoutMs: 30000, and
so on. --join, --join-stale and --tag become seeds, seedsStaleMs and tags.
--tls-key is key under tls, and --identity-key is key under identity.

Names for --on:
  disk           a query "disk"; the command's output is the answer
  event:deploy   an event on the topic "deploy"
  member-batch   a burst of member events, as JSON lines on stdin
  member-failed  an event about a member or zone, one of:
    ${HOOK_EVENTS.slice(0, 4).join(' ')}
    ${HOOK_EVENTS.slice(4, 8).join(' ')}
    ${HOOK_EVENTS.slice(8).join(' ')}
  service-failed a service instance fails; also service-healthy
  service-changed
                 any change of a service; all healthy instances on stdin

Examples:
  hearsay agent --name a
  hearsay agent --name b --bind 127.0.0.1:7947 --join 127.0.0.1:7946
  hearsay agent --name a --data-dir /var/lib/hearsay/a
  hearsay agent --config /etc/hearsay.yaml
  hearsay agent --tag role=worker --on 'disk=df -h /'
  hearsay agent --on 'event:deploy=./deploy.sh'
  hearsay agent --on 'member-batch=test "$HEARSAY_FAILURES" = 0 ||
    mail -s "$HEARSAY_SUMMARY" ops'
  hearsay keygen > cluster.key
  hearsay agent --bind 0.0.0.0:7946 --join 10.0.0.4 --secret-file cluster.key`;

/** Parses a further `--on`: the name of a query or an event, and its command. */
function parseEventCommand(
  text: string,
  before: Readonly<Record<string, string>>,
): Record<string, string> {
  const at = text.indexOf('=');
  if (at < 1) throw new InvalidArgumentError('Expected NAME=COMMAND, such as uptime=uptime.');
  const name = text.slice(0, at);
  if (Object.hasOwn(before, name))
    throw new InvalidArgumentError(`Specify only one command for ${name}.`);
  return { ...before, [name]: text.slice(at + 1) };
}
