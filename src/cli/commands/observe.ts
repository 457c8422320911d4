import { Argument, InvalidArgumentError, Option, type Command } from 'commander';
import { OBSERVED_SYSTEMS } from '../../systems/observe/observe-options.ts';
import type { ObservedSystem, ObserveOptions } from '../../systems/observe/observe-options.ts';
import { definedOnly } from '../../core/defined-only.ts';
import { contentOf } from '../../live/identity/pem-file.ts';
import { parseMilliseconds, variableOption } from '../flags.ts';
import { writeJson, writeLines, tableColumns } from '../output.ts';
import { observedTable } from '../text/member-table.ts';
import { differingViews } from '../text/observed-event-text.ts';
import { writeObservedEvent } from './members/write-observed-event.ts';

interface ObserveFlags extends Pick<ObserveOptions, 'advertise' | 'cluster' | 'key'> {
  readonly user?: string;
  readonly password?: string;
  readonly tls?: boolean;
  readonly cacert?: string;
  readonly cert?: string;
  readonly certKey?: string;
  readonly servername?: string;
  readonly interval: number;
  readonly timeout: number;
  readonly follow?: boolean;
  readonly json?: boolean;
}

export function registerObserve(program: Command): void {
  program
    .command('observe')
    .description('list the members of a Serf, Redis or Cassandra cluster without joining it')
    .addArgument(new Argument('<system>', SYSTEMS_TEXT).argParser(parseSystem))
    .argument('<node...>', 'nodes to poll, as host:port; one is enough, and the rest are fallbacks')
    .option('-f, --follow', 'keep printing changes')
    .addOption(variableOption('--key <base64>', 'Serf: key of an encrypted cluster'))
    .option('--cluster <name>', 'Cassandra: name of the cluster; memberlist: its label')
    .option('--advertise <ip>', 'Cassandra: address at which the nodes can reach this machine')
    .option('--user <name>', 'Redis: ACL user')
    .addOption(new Option('--password <text>', 'Redis: password').env('REDISCLI_AUTH'))
    .option('--tls', 'Redis, Cassandra, Loki: encrypt the connections')
    .option('--cacert <file>', 'CA certificate used to verify the nodes')
    .option('--cert <file>', 'client certificate; Cassandra requires one')
    .option('--cert-key <file>', 'private key for the client certificate')
    .option('--servername <name>', "name to expect in the nodes' certificates")
    .option('--interval <time>', 'polling interval', parseMilliseconds, 1000)
    .option('--timeout <time>', 'timeout for each poll', parseMilliseconds, 5000)
    .option('--json', 'print JSON; with --follow, one object per line')
    .addHelpText('after', HELP)
    .action(observe);
}

const HELP = `
"serf" also reads Consul, Nomad, Alertmanager, Loki and others that use memberlist.
The observer queries the cluster like a member but never announces itself, so it
appears in no member list and changes nothing.

Examples:
  hearsay observe serf 10.0.0.4
  hearsay observe serf consul.internal:8301 --key "$(cat gossip.key)" --follow
  hearsay observe redis-cluster 10.0.0.4:6379
  hearsay observe cassandra 10.0.0.4 --cluster "Test Cluster"`;

const SYSTEMS_TEXT = `one of ${OBSERVED_SYSTEMS.join(', ')}`;

/** Programs by other names. */
const OTHER_NAMES: Readonly<Record<string, ObservedSystem>> = {
  alertmanager: 'serf',
  consul: 'serf',
  loki: 'serf',
  memberlist: 'serf',
  mimir: 'serf',
  nomad: 'serf',
  redis: 'redis-cluster',
  tempo: 'serf',
  valkey: 'redis-cluster',
};

function parseSystem(text: string): ObservedSystem {
  const name = text.toLowerCase();
  if (Object.hasOwn(OTHER_NAMES, name)) return OTHER_NAMES[name]!;
  const system = OBSERVED_SYSTEMS.find((one) => one === name);
  if (system === undefined) throw new InvalidArgumentError(`Expected ${SYSTEMS_TEXT}.`);
  return system;
}

async function observe(
  system: ObservedSystem,
  nodes: readonly string[],
  flags: ObserveFlags,
  command: Command,
): Promise<void> {
  const { follow, json } = flags;
  // Variables of the environment can be for another system.
  for (const [flag, owner] of Object.entries({ key: 'serf', password: 'redis-cluster' }))
    if (owner !== system && command.getOptionValueSource(flag) === 'env')
      command.setOptionValue(flag, undefined);
  const { observeCluster } = await import('../../systems/observe/observe-cluster.ts');
  const observer = await observeCluster(observeOptions(system, nodes, command.opts()));
  const { members } = observer;
  if (json === true) writeJson(follow === true ? { type: 'members', members } : members);
  else writeLines([...observedTable(members, tableColumns()), ...differingViews(members)]);
  if (follow !== true) {
    observer.close();
    return;
  }
  observer.on('event', (event) => writeObservedEvent(event, json === true));
  process.once('SIGINT', () => observer.close());
}

function observeOptions(
  system: ObservedSystem,
  nodes: readonly string[],
  { cacert, cert, certKey, interval, servername, timeout, tls, user, ...flags }: ObserveFlags,
): ObserveOptions {
  const files = definedOnly({ ca: cacert, cert, key: certKey });
  const texts = Object.entries(files).map(([name, path]) => [name, contentOf(path)]);
  const tlsOptions = definedOnly({ ...Object.fromEntries(texts), servername });
  return definedOnly({
    system,
    nodes,
    key: flags.key,
    cluster: flags.cluster,
    advertise: flags.advertise,
    username: user,
    password: flags.password,
    tls: Object.keys(tlsOptions).length > 0 ? tlsOptions : tls,
    intervalMs: interval,
    timeoutMs: timeout,
  }) as ObserveOptions;
}
