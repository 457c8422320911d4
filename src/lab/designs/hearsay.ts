import type { InlineValue } from '../../features/state/entries/value.ts';
import { zoneOf } from '../../membership/members/member-info.ts';
import { checkedConfig } from '../../core/check-config.ts';
import { UsageError } from '../../core/index.ts';
import {
  checkTags,
  hearsayConfig,
  PRESETS,
  zoneProblem,
} from '../../membership/contract/config.ts';
import type { HearsayConfig } from '../../membership/contract/config.ts';
import { hearsay } from '../../cluster/protocol/index.ts';
import { simulatedIdentity } from '../../membership/trust/simulated-identity.ts';
import { scenarioDesign } from '../../sim/scenario/run-scenario.ts';
import type { GivenConfig } from '../../sim/scenario/scenario-nodes.ts';
import { auditCaches } from './hearsay/audits/cache-audit.ts';
import { auditAggregates } from './hearsay/audits/aggregate-audit.ts';
import { CALL_COMMANDS, emitCall } from './hearsay/audits/call-commands.ts';
import { auditDepartures } from './hearsay/audits/departure-audit.ts';
import { auditForgeries } from './hearsay/audits/forgery-audit.ts';
import { auditValues } from './hearsay/audits/large-value-audit.ts';
import { auditLocks } from './hearsay/audits/lock-audit.ts';
import { auditQueries } from './hearsay/audits/query-audit.ts';
import { auditReplacements } from './hearsay/audits/replacement-audit.ts';
import { auditRings } from './hearsay/audits/ring-audit.ts';
import { auditJobs } from './hearsay/audits/run-once-audit.ts';
import { auditSends } from './hearsay/audits/send-audit.ts';
import { auditSyncs } from './hearsay/audits/sync-audit.ts';
import { auditServices } from './hearsay/audits/service-audit.ts';
import { auditTopics } from './hearsay/audits/topic-audit.ts';
import { auditWrites } from './hearsay/audits/write-audit.ts';
import {
  argumentAdvice,
  callCount,
  entryToFill,
  entryOf,
  eventOf,
  historyOf,
  largeEntryOf,
  TOPIC,
  type KeyValue,
} from './hearsay/command-arguments.ts';
import { forge } from './hearsay/forgeries.ts';
import { designAdapter } from './adapter.ts';
import { remember } from './hearsay/hearsay-history.ts';
import { refusalOf } from '../../sim/scenario/scenario-run.ts';
import type { CallsRefused } from './command-results.ts';

export const hearsayAdapter = designAdapter(hearsay, {
  config(name, seeds, tuning) {
    const { fanout: gossipFanout = PRESETS.lan.gossipFanout } = tuning;
    // Without seeds there is no join, so no server confirms that TCP reaches this node.
    const streams = seeds.length === 0 ? 'yes' : 'unknown';
    return hearsayConfig({ name, seeds, gossipFanout, streams, ...tuning.hearsay });
  },
  ownEntry: (protocol) => protocol.info,
  // The gossip timer changes its pace and stops when idle, so its ticks don't measure time.
  rounds: (_protocol, config, sinceStartMs) => Math.ceil(sinceStartMs / config.gossipIntervalMs),
});

const hearsayRuns = scenarioDesign(
  hearsay,
  configOf,
  {
    leave: (protocol, env) => protocol.leave(env),
    /** Argument: an address. */
    join: (protocol, env, seed = '') => protocol.join(env, [seed]),
    /** Argument: the name of a member. */
    evict: (protocol, env, name = '') => void protocol.evict(env, name),
    forge,
    /** Argument: `tombstones,crashed*keys`. */
    age: (protocol, env, text = '') => remember(protocol, env, historyOf(text)),
    ...CALL_COMMANDS,
    /** Argument: any text, which becomes a tag. */
    update(protocol, env, text = '') {
      const { zone } = protocol.self.tags;
      protocol.setTags(env, zone === undefined ? { text } : { text, zone });
    },
    /** Argument: the new value of the tag `zone`. */
    zone: (protocol, env, zone = '') => protocol.setTags(env, { ...protocol.self.tags, zone }),
    /** Argument of the state commands: `key=value`, or a key to delete. */
    set: (protocol, env, text = '') => protocol.data.set(env, ...valueOf(entryOf(text))),
    /** Argument: `key=number*bytes`. Each number gives other bytes. */
    'set-large': (protocol, env, text = '') =>
      protocol.data.set(env, ...valueOf(largeEntryOf(text))),
    delete: (protocol, env, key = '') => void protocol.data.delete(env, key),
    /** Argument: `prefix=count*bytes`. Writes `count` keys of this size. */
    fill(protocol, env, text = '') {
      repeat(env, 'fill', text, (i) => protocol.data.set(env, ...valueOf(entryToFill(text, i))));
    },
    'map-set': (protocol, env, text = '') =>
      void protocol.data.mapSet(env, ...valueOf(entryOf(text))),
    'map-set-large': (protocol, env, text = '') =>
      void protocol.data.mapSet(env, ...valueOf(largeEntryOf(text))),
    'map-fill'(protocol, env, text = '') {
      repeat(env, 'map-fill', text, (i) =>
        protocol.data.mapSet(env, ...valueOf(entryToFill(text, i))),
      );
    },
    'map-delete': (protocol, env, key = '') => void protocol.data.mapDelete(env, key),
    /** Argument: the deadline in milliseconds. */
    query(protocol, env, deadline = '5000') {
      const deadlineMs = Number(deadline);
      const id = protocol.queries.ask(env, { name: 'search', payload: NOTHING, deadlineMs });
      emitCall(env, { type: 'query-called', id });
    },
    /** Exchanges state from now on, as agents do. Otherwise a node begins with an entry. */
    sync: (protocol) => void protocol.data,
    /** Loads the state and the map, as `joinCluster` does. Give it at the start of the node. */
    'first-sync': (protocol, env) => protocol.startInitialSync(env),
    /** Listens to events, as a program does. Otherwise a node begins with the first event. */
    listen: (protocol, env) => protocol.topics.start(env),
    /** Argument: `key=text*times`. The key may be empty. */
    publish(protocol, env, text = '') {
      const [key, body] = eventOf(text);
      protocol.topics.publish(env, { topic: TOPIC, key, format: 'bytes', body });
    },
    /** Argument: `count` or `count*times`. Stops early if the queue is full. */
    'publish-many'(protocol, env, text = '1') {
      const [, times = '1'] = text.split('*');
      repeat(env, 'publish-many', text, (i) => {
        const [, body] = eventOf(`=${i}*${times}`);
        protocol.topics.publish(env, { topic: TOPIC, key: '', format: 'bytes', body });
      });
    },
  },
  (simulation, faults) => [
    ...auditQueries(simulation),
    auditTopics(simulation),
    auditValues(simulation),
    auditWrites(simulation),
    auditSyncs(simulation),
    auditDepartures(simulation),
    auditReplacements(simulation),
    auditForgeries(simulation),
    auditSends(simulation, faults),
    auditJobs(simulation, faults),
    auditRings(simulation),
    auditServices(simulation),
    auditAggregates(simulation),
    auditCaches(simulation),
    auditLocks(simulation, faults),
  ],
  {
    introduce: (hosts) => hearsayAdapter.introduce(hosts),
    // Without a join, no other node confirms that TCP reaches this one.
    withoutJoin: (config) => ({ ...config, seeds: [], streams: 'yes' as const }),
  },
);

export const hearsayScenarios = { ...hearsayRuns, argumentAdvice };

/** Makes the calls of a command until one is refused. An error would undo the earlier events. */
function repeat(
  env: { emit(event: never): void },
  command: string,
  argument: string,
  call: (i: number) => void,
): void {
  const count = callCount(command, argument);
  for (let i = 0; i < count; i++) {
    const code = refusalOf(() => call(i));
    if (code === undefined) continue;
    const event: CallsRefused = { type: 'calls-refused', command, code, count: count - i };
    return env.emit(event as never);
  }
}

function configOf(given: GivenConfig): HearsayConfig {
  const { identities, ...options } = checkedConfig<HearsayConfig & { identities: boolean }>(
    given,
    HEARSAY_DEFAULTS,
  );
  if (options.zones === true) checkNodeZone(options);
  const identity = identities === true ? simulatedIdentity(options.name) : undefined;
  return hearsayConfig({ ...options, identity });
}

/** A scenario sets zones in `nodes`, so advice about tags would mislead. */
function checkNodeZone({ name, tags = {} }: Partial<HearsayConfig>): void {
  checkTags(tags);
  const problem =
    zoneOf({ tags }) === ''
      ? 'missing zone: set one for each entry in `nodes`, as in { name: a1..a6, zone: a }'
      : zoneProblem(tags);
  if (problem !== undefined) throw new UsageError('BAD_OPTION', `zones: node ${name}: ${problem}`);
}

function valueOf([key, bytes]: KeyValue): readonly [string, InlineValue] {
  return [key, { kind: 'bytes', bytes }];
}

export const HEARSAY_DEFAULTS = { ...PRESETS.lan, identities: false };
const NOTHING = new Uint8Array();
