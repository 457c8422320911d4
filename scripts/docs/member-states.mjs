// Status changes of a member, found by applying each input to a real MembershipView.
import { bundled, compiled } from './files.mjs';
import { table } from './table.mjs';

const statuses = ['alive', 'suspect', 'dead', 'left', 'evicted'];
const { RecordingEnv } = await bundled('test/support/recording-env.ts');
const { RouteBook } = await compiled('core/transport/route-book.js');
const { hearsayConfig } = await compiled('membership/contract/config.js');
const { ProcessSharedData } = await compiled('membership/contract/process-shared-data.js');
const { internMemberInfo } = await compiled('membership/wire/member-codec.js');
const { LocalMember } = await compiled('membership/list/local-member.js');
const { MembershipView } = await compiled('membership/swim/membership-view.js');
const { Parts } = await compiled('membership/parts.js');
const { loadSaved } = await compiled('membership/contract/saved-records.js');

/** Name of each input, and its effect on the view of another node. */
const inputs = {
  'no reply to a probe': ({ view, env, slot }) =>
    view.suspectMember(env, slot, [{ by: 'self', met: 'silence' }]),
  'refutation with a higher incarnation': (node) => node.receive('alive', { incarnation: 1 }),
  'suspicion timeout': ({ view, env, slot }) =>
    view.suspicions.has(slot) && view.declareDead(env, view.suspicions.get(slot).update),
  'reported dead after timeouts': (node) => node.receive('dead'),
  'reported dead after refused connections': (node) => node.receive('dead', {}, 'refused'),
  'member leaves': (node) => node.receive('left'),
  'member is evicted': ({ view, env, slot }) => view.evict(env, slot),
  'member restarts as a new instance': (node) =>
    node.receive('alive', { nodeId: '000000000000000c', generation: 2 }),
  '`tombstoneMs` is over': ({ view, env }) => {
    env.advance(view.config.tombstoneMs + 1);
    view.expireTombstones(env);
  },
};

/** The status after each input (rows), by the status before (columns). */
export function memberStates() {
  const rows = Object.entries(inputs).map(([name, apply]) => [
    name,
    ...statuses.map((before) => {
      const node = new Observer(before);
      apply(node);
      const after = node.status;
      return after === before ? '–' : after;
    }),
  ]);
  return table(['input', ...statuses.map((status) => `**${status}**`)], rows);
}

/** A node that has known another member with this status for some seconds. */
class Observer {
  constructor(status) {
    this.book = new RouteBook({ permanent: true });
    this.shared = new ProcessSharedData(this.book);
    this.env = new RecordingEnv(this.book.peer('10.0.0.1:7946', '000000000000000a'));
    const config = hearsayConfig({ name: 'self' });
    const self = new LocalMember(config, this.shared);
    self.start(this.env);
    this.view = new Parts(new MembershipView(config, this.shared, self), loadSaved([])).view;
    this.view.announce(this.env);
    this.receive('alive');
    this.slot = this.view.roster.slot('other');
    this.receive(status, {}, 'refused');
    this.env.advance(5000);
  }

  get status() {
    return this.view.member(this.slot)?.status ?? 'removed';
  }

  receive(status, change = {}, met = 'silence') {
    const info = internMemberInfo(
      {
        name: 'other',
        address: '10.0.0.2:7946',
        nodeId: '000000000000000b',
        generation: 1,
        firstGeneration: 1,
        incarnation: 0,
        streams: 'yes',
        tags: {},
        ...change,
      },
      this.book,
      this.shared.interner,
    );
    const accusers = status === 'suspect' || status === 'dead' ? [{ by: 'third', met }] : [];
    const from = this.book.peer('10.0.0.3:7946', '000000000000000d');
    this.view.applyUpdate(this.env, { info, status, accusers, ageMs: 0 }, { from });
  }
}
