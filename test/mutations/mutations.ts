/**
 * Planted bugs. Each has a recorded run that causes a violation only with the bug.
 * `complaints.json` lists the bugs that have a test instead.
 */
import { APPLICATION_MUTATIONS } from './application.ts';
import { BURST_MUTATIONS } from './bursts.ts';
import { CACHE_MUTATIONS } from './cache.ts';
import { CANDIDATE_MUTATIONS } from './locks/candidates.ts';
import { ELECTION_MUTATIONS } from './locks/election.ts';
import { FOUNDING_MUTATIONS } from './locks/founding.ts';
import { GRANT_MUTATIONS } from './locks/grant.ts';
import { REFEREE_MUTATIONS } from './locks/referee.ts';
import { UPGRADE_MUTATIONS } from './locks/upgrade.ts';
import type { Mutation } from './mutate.ts';
import { FEATURE_REGRESSIONS } from './regressions/features.ts';
import { LAB_REGRESSIONS } from './regressions/lab.ts';
import { MEMBERSHIP_REGRESSIONS } from './regressions/membership.ts';

/** Bugs that undo a fix. Their scenarios are in `test/lab/found/`. */
export const REGRESSIONS: readonly Mutation[] = [
  ...MEMBERSHIP_REGRESSIONS,
  ...FEATURE_REGRESSIONS,
  ...LAB_REGRESSIONS,
].map((mutation) => ({ ...mutation, isRegression: true }));

/** Bugs that the search must find among its first seeds. */
export const MUTATIONS: readonly Mutation[] = [
  {
    id: 'suspicion-not-refuted',
    what: 'a node does not refute a suspicion of its current incarnation',
    file: 'membership/swim/refutation.ts',
    text: 'if (info.incarnation < self.info.incarnation) {',
    instead: 'if (info.incarnation <= self.info.incarnation) {',
  },
  {
    id: 'member-tombstones-short',
    what: 'tombstones of members are kept for a tenth of their time',
    file: 'membership/list/tombstones.ts',
    text: 'now - endedAtMs > this.#config.tombstoneMs',
    instead: 'now - endedAtMs > this.#config.tombstoneMs / 10',
  },
  {
    id: 'refutation-same-incarnation',
    what: 'a refutation does not raise the incarnation',
    file: 'membership/list/local-member.ts',
    text: 'this.#raiseIncarnation(Math.max(this.info.incarnation, incarnation), { streams });',
    instead:
      'this.#raiseIncarnation(Math.max(this.info.incarnation, incarnation) - 1, { streams });',
  },
  {
    id: 'node-id-unchecked',
    what: 'a packet for an earlier instance reaches the new one at its address',
    file: 'sim/transport/packet-network.ts',
    text: 'const owner = this.#world.ownerOf(to); if (owner !== NO_NODE) { const node =',
    instead: `const owner = this.#world.nodeAt(this.#world.book.addressOf(to))?.index ?? NO_NODE;
      if (owner !== NO_NODE) { to = this.#world.nodes[owner].self; const node =`,
  },
  {
    id: 'push-pull-overwrites',
    what: 'a push-pull overwrites newer updates with older ones',
    file: 'membership/swim/membership-view.ts',
    text: 'if (order < 0) return isFinal; let isStored = true; if (order > 0) {',
    instead:
      'if (order < 0 && !source.verifyDeaths) return isFinal; let isStored = true; if (order) {',
  },
  {
    id: 'slot-reused',
    what: 'a freed slot is reused at once',
    file: 'membership/members/member-interner.ts',
    text: 'this.#freeSlots.length - this.#freeSlotsStart <= FREE_SLOTS_MIN',
    instead: 'this.#freeSlots.length - this.#freeSlotsStart <= 0',
  },
  {
    id: 'timers-before-messages',
    what: 'after a pause, timers run before received messages',
    file: 'sim/faults/fault-injector.ts',
    text: `if (node.outbox === undefined) this.#deliverInbox(node);
      const overdue = node.overdueTimers ?? [];
      node.overdueTimers = undefined;
      this.#whileAlive(node, overdue, (run) => this.#handlers.runTimer(node, run));`,
    instead: `const overdue = node.overdueTimers ?? [];
      node.overdueTimers = undefined;
      this.#whileAlive(node, overdue, (run) => this.#handlers.runTimer(node, run));
      if (node.outbox === undefined) this.#deliverInbox(node);`,
  },
  {
    id: 'generation-not-raised',
    what: 'after the loss of its disk a node does not raise its generation',
    file: 'membership/list/local-member.ts',
    text: `this.raiseGenerationAbove(generation);
      this.#setInfo({ firstGeneration: this.info.generation });`,
    instead: 'this.#setInfo({ firstGeneration: this.info.generation });',
  },
  {
    id: 'checksum-without-incarnation',
    what: 'the checksum of the member list ignores incarnations',
    file: 'membership/members/member-info.ts',
    text: '^ Math.imul(incarnation, 0x9e3779b1)',
    instead: '',
  },
  {
    id: 'accusers-unlimited',
    what: 'the list of accusers has no limit',
    file: 'membership/members/accusation.ts',
    text: 'merged.length = Math.min(merged.length, accusersMax);',
    instead: '',
  },
  {
    id: 'leave-overwritten',
    what: 'the status alive overwrites the status left',
    file: 'membership/members/merge-order.ts',
    text: 'left: 1,',
    instead: 'left: 0,',
  },
  {
    id: 'closed-port-counts-as-death',
    what: 'a refused connection counts as evidence although the port is known to be closed',
    file: 'membership/crash-evidence/crash-detector.ts',
    text: "if (streams !== 'yes') return 'silence';",
    instead: '',
  },
  {
    id: 'deletion-ignored',
    what: 'a deletion does not replace a value',
    file: 'features/state/store/state-replica.ts',
    text: 'order <= 0 ||',
    instead: 'order <= 0 || (known !== undefined && entry.value === undefined) ||',
  },
  {
    id: 'synced-with-newcomer',
    what: 'nodes that start together take each other for synced members',
    file: 'membership/joining/seed-replies.ts',
    text: 'const REPLY_MS_MAX = 2000;',
    instead: 'const REPLY_MS_MAX = 0;',
  },
  {
    id: 'sync-without-deletions',
    what: 'a sync does not send deletions',
    file: 'features/state/sync/sync-responder.ts',
    text: 'table.rowOf(row.entry) === row',
    instead: 'table.rowOf(row.entry) === row && row.entry.value !== undefined',
  },
  {
    id: 'map-tombstones-short',
    what: 'deletions are kept for a tenth of their time',
    file: 'features/state/store/state-replica.ts',
    text: 'this.table.deletedBefore(env.now - tombstoneMs)',
    instead: 'this.table.deletedBefore(env.now - tombstoneMs / 10)',
  },
  {
    id: 'ended-state-kept',
    what: 'the state of an ended instance is kept',
    file: 'features/state/store/state-replica.ts',
    text: 'this.#forgetOwner(env, before.nodeId);',
    instead: '',
  },
  {
    id: 'map-clock-not-updated',
    what: 'map writes use the wall clock, even if a later timestamp is known',
    file: 'features/state/store/state-replica.ts',
    text: 'this.#mapClock.update(entry.stamp); if (known !== undefined',
    instead: 'if (known !== undefined',
  },
  {
    id: 'gap-not-reported',
    what: 'lost events are not reported as a gap',
    file: 'features/topics/store/origin-logs.ts',
    text: 'env.emit(this.#missed(origin, from, to));',
    instead: '',
  },
  {
    id: 'events-out-of-order',
    what: 'events are delivered although earlier ones are missing',
    file: 'features/topics/events/publisher-event-log.ts',
    text: 'const event = this.get(this.#next);',
    instead: `while (this.#next < this.highest && this.get(this.#next) === undefined) this.#next++;
      const event = this.get(this.#next);`,
  },
  {
    id: 'events-delivered-twice',
    what: 'the log of an idle publisher is deleted too early, so its events come twice',
    file: 'features/topics/store/origin-logs.ts',
    text: 'if (origin === this.own || roster.isLive(slot)) continue;',
    instead: `if (env.now - origin.lastEventMs >= IDLE_MS_MAX / 20) this.#remove(origin);
      this.#removed.clear();
      if (slot < Infinity) continue;`,
  },
  {
    id: 'replay-only-last',
    what: 'a joining node receives only the last event of each publisher',
    file: 'features/topics/origins/origin-log.ts',
    text: 'replay.last = Math.max(replay.last, last);',
    instead: 'replay.reportedTo = (replay.last = Math.max(replay.last, last)) - 1;',
  },
  {
    id: 'newest-event-superseded',
    what: 'an event with a key also removes itself',
    file: 'features/topics/origins/origin-log.ts',
    text: 'this.log.supersede(before);',
    instead: 'this.log.supersede(seq);',
  },
  {
    id: 'answer-twice',
    what: 'a repeated answer is delivered again',
    file: 'features/queries/query-progress.ts',
    text: "if (before === 'settled' || (before === 'acknowledged' && !isFinal)) return 'known';",
    instead: "if (before === 'acknowledged' && !isFinal) return 'known';",
  },
  {
    id: 'query-twice',
    what: 'a repeated query is answered again',
    file: 'features/queries/received-queries.ts',
    text: "if (this.#queries.has(id)) return 'again';",
    instead: "if (this.#queries.get(id)?.isFinished === false) return 'again';",
  },
  {
    id: 'query-without-deadline',
    what: 'a query does not end at its deadline',
    file: 'features/queries/sent-queries.ts',
    text: "if (sent !== undefined) this.#end(env, sent, 'deadline');",
    instead: 'if (sent !== undefined) this.#endIfDone(env, sent);',
  },
  {
    id: 'query-complete-early',
    what: 'a query ends too early if a member fails after its answer',
    file: 'features/queries/query-progress.ts',
    text: "if (state !== undefined && state !== 'settled') this.#lost.add(name);",
    instead: 'if (state !== undefined) this.#lost.add(name);',
  },
  {
    id: 'version-ignored',
    what: 'of two writes to a key of the state, the larger value wins instead of the later one',
    file: 'features/state/entries/entry.ts',
    text: "return b.type === 'state' ? a.version - b.version : 0;",
    instead: 'return 0;',
  },
  {
    id: 'large-value-beyond-limit',
    what: 'a member stores a large value for which it has no room',
    file: 'features/state/store/admission.ts',
    text: 'this.exceededLimit(entry, share)',
    instead: 'this.#table.exceededLimit(entry, self.info.nodeId, share)',
  },
  {
    id: 'shared-value-deleted',
    what: 'a large value is deleted although another entry refers to it',
    file: 'features/state/table/content-store.ts',
    text: '.references > 0) return;',
    instead: '.references < 0) return;',
  },
  {
    id: 'unused-values-kept',
    what: 'large values without an entry are kept',
    file: 'features/state/table/content-store.ts',
    text: 'now - usedMs < UNREFERENCED_MS',
    instead: 'now >= usedMs',
  },
  {
    id: 'map-tombstones-halved',
    what: 'deletions are kept for half of their time',
    file: 'features/state/store/state-replica.ts',
    text: 'this.table.deletedBefore(env.now - tombstoneMs)',
    instead: 'this.table.deletedBefore(env.now - tombstoneMs / 2)',
  },
  {
    id: 'signature-unchecked',
    what: 'signatures are not verified',
    file: 'membership/identity/signer.ts',
    text: 'if (!isValid()) return false;',
    instead: '',
  },
  {
    id: 'stale-entries-kept',
    what: 'a node that was offline for long keeps entries that others have deleted',
    file: 'features/state/sync/sync-initiator.ts',
    text: `if (theirStatus === 'whole' && completeness.isStale(row))
      this.#replica.dropStale(env, row);`,
    instead: 'if (row.id < 0) this.#replica.dropStale(env, row);',
  },
  {
    id: 'vote-replaced',
    what: 'a voter gives its vote to a second call',
    file: 'features/run-once/voter.ts',
    text: ' && (before ?? ticket) === ticket;',
    instead: ';',
  },
  {
    id: 'half-is-majority',
    what: 'half of the voters count as a majority',
    file: 'features/run-once/candidate.ts',
    text: 'Math.floor(job.voters.length / 2) + 1',
    instead: 'Math.ceil(job.voters.length / 2)',
  },
  {
    id: 'restarted-voter-votes',
    what: 'a restarted voter votes on jobs that were due a minute before it joined',
    file: 'membership/list/join-progress.ts',
    text: 'this.joined = { now, wallMs }',
    instead: 'this.joined = { now: now - 60_000, wallMs: wallMs - 60_000 }',
  },
  {
    id: 'vote-not-saved',
    what: 'a voter does not save its votes',
    file: 'features/run-once/voter.ts',
    text: 'env.save(encodeVote(key, { ticket: voteFor, dueMs }), true);',
    instead: '',
  },
  {
    id: 'vote-round-not-repeated',
    what: 'a voter is asked only once, although packets get lost',
    file: 'features/run-once/candidate.ts',
    text: 'this.rounds++; this.asked.clear();',
    instead: 'this.rounds++;',
  },
  {
    id: 'split-vote-stays',
    what: 'no call concedes after a split vote',
    file: 'features/run-once/candidate.ts',
    text: '++this.#splitRounds >= SPLIT_ROUNDS',
    instead: 'false',
  },
  {
    id: 'uptime-unchecked',
    what: 'a call trusts a restarted voter whose clock was set back',
    file: 'features/run-once/candidate.ts',
    text: '&& joinedAt < dueAt + CLOCK_SLACK_MS',
    instead: '',
  },
  {
    id: 'fragments-handled-twice',
    what: 'repeated fragments are handled again',
    file: 'features/channel/channel.ts',
    text: 'const added = messages.slice(this.#expected - seq);',
    instead: 'const added = messages;',
  },
  {
    id: 'fragments-out-of-order',
    what: 'fragments after a gap are handled at once',
    command: 'send',
    file: 'features/channel/channel.ts',
    text: "this.#ack = 'gap'; return [];",
    instead: "this.#ack = 'gap'; return messages;",
  },
  {
    id: 'expired-fragments-awaited',
    what: 'a receiver waits for fragments that their sender has dropped',
    file: 'features/channel/channel.ts',
    text: 'this.#expected = Math.max(this.#expected, oldest);',
    instead: '',
  },
  {
    id: 'fragment-misplaced',
    what: 'each fragment is copied to the start of its payload',
    file: 'features/send/reassembly.ts',
    text: 'payload.bytes.set(bytes, offset);',
    instead: 'payload.bytes.set(bytes);',
  },
  {
    id: 'send-without-deadline',
    what: 'a message does not end at its deadline',
    file: 'features/send/protocol.ts',
    text: "for (const id of this.#sent.expired(env.now)) this.cancel(env, id, 'timeout');",
    instead: '',
  },
  {
    id: 'reply-to-other-request',
    what: 'a reply has the number of the handled message instead of its id',
    file: 'features/send/protocol.ts',
    text: 'this.#sendReply(env, request, kind, value);',
    instead: 'this.#sendReply(env, { ...request, id: number }, kind, value);',
  },
  {
    id: 'unsound-owner',
    what: 'unsound members own keys of a ring',
    file: 'features/ring/owners.ts',
    text: 'preferSound(tagged)',
    instead: 'tagged',
  },
  {
    id: 'score-by-position',
    what: 'the score of a member depends on its position in the ring',
    file: 'membership/members/rendezvous.ts',
    text: '^ keyHash);',
    instead: '^ keyHash ^ index);',
  },
  {
    id: 'ring-without-tags',
    what: 'members without the tags of a ring own its keys',
    file: 'features/ring/owners.ts',
    text: 'hasTags(member.tags, where)',
    instead: 'true',
  },
  {
    id: 'part-damaged',
    what: 'the first part of a large message loses its last byte',
    command: 'ask',
    file: 'features/channel/parts.ts',
    text: 'known.body.set(bytes, offset);',
    instead: 'known.body.set(offset === 0 ? bytes.subarray(0, -1) : bytes, offset);',
  },
  {
    id: 'second-part-dropped',
    what: 'a message of two parts never arrives',
    command: 'ask',
    file: 'features/channel/parts.ts',
    text: 'known.nextSeq++;',
    instead: '',
  },
  {
    id: 'service-of-dead-member',
    what: 'the instances of a service stay cached when members change',
    command: 'offer',
    file: 'features/services/api/catalog.ts',
    text: 'if (!this.#needsScan) this.#markMember(member.name);',
    instead: '',
  },
  {
    id: 'service-from-disk',
    what: 'instances that an earlier process has saved are listed',
    command: 'offer',
    file: 'features/services/instance.ts',
    text: 'if (nodeId !== member.nodeId) return [];',
    instead: '',
  },
  {
    id: 'hanging-check-passes',
    what: 'a check passes at its timeout',
    command: 'offer',
    file: 'features/services/api/health-check.ts',
    text: 'timeoutMs, () => end(',
    instead: 'timeoutMs, () => end(void ',
  },
  {
    id: 'withdrawal-unpublished',
    what: 'other members are not told of a withdrawn instance',
    command: 'offer',
    file: 'features/services/api/offers.ts',
    text: 'if (this.#instances.delete(instance)) this.#publish(service);',
    instead: 'this.#instances.delete(instance);',
  },
  {
    id: 'dead-member-counted',
    what: 'aggregates include members that are no longer live',
    command: 'gauge',
    file: 'features/state/api/everywhere.ts',
    text: 'for (const { name } of this.#live.list) {',
    instead: 'for (const { name } of this.#handle.node.last.allMembers()) {',
  },
  {
    id: 'own-entry-unwatched',
    what: 'a watch lacks the entries of its own node after that has joined again',
    command: 'gauge',
    file: 'features/state/api/everywhere.ts',
    text: 'push(entries.updateMember(node.name))',
    instead: '{}',
  },
  ...BURST_MUTATIONS,
  ...CACHE_MUTATIONS,
  ...APPLICATION_MUTATIONS,
  ...ELECTION_MUTATIONS,
  ...FOUNDING_MUTATIONS,
  ...CANDIDATE_MUTATIONS,
  ...GRANT_MUTATIONS,
  ...REFEREE_MUTATIONS,
  ...UPGRADE_MUTATIONS,
];
