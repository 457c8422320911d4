/**
 * Serves processes of release 0.2.0. Each gets a session in which this node speaks for it: its
 * syncs become requests, and the replies become grants. While it gets grants, it never founds.
 */
import { BoundedMap, type NodeId } from '../../../core/index.ts';
import type { LockEnv } from '../env.ts';
import { Exchange } from '../exchange.ts';
import type { Leader } from '../leader/leader.ts';
import { LEASE_MS } from '../limits.ts';
import type { LocalNode } from '../local-node.ts';
import { NODES_NAMED_MAX } from '../messages.ts';
import type { Change, Reply, ReportedLock, Result, Route } from '../messages.ts';
import { SYNCED_LOCKS_MAX, type CallResult, type Grant, type Sync } from '../voters/messages.ts';
import type { LockRecord } from '../voters/record.ts';

interface Proxy {
  readonly exchange: Exchange<Change, Result>;
  /** The calls that the leader knows. Each has its token or result, once there is one. */
  readonly calls: Map<number, number | CallResult | undefined>;
  sync: Sync;
  heardMs: number;
}

export class OldCallers {
  readonly #node: LocalNode;
  /** By the leader's entry for the caller, so that a proxy ends with it. */
  readonly #proxies = new WeakMap<object, Proxy>();
  /** A holder does not tell its token, but accepts only a renewal that repeats it. */
  readonly #tokens = new BoundedMap<string, number>(4 * SYNCED_LOCKS_MAX);

  constructor(node: LocalNode) {
    this.#node = node;
  }

  /** Notes the tokens that a leader of that release has granted. */
  inherit({ locks }: LockRecord): void {
    for (const { holder, call, token } of locks) this.#tokens.set(keyOf(holder, call), token);
  }

  handleSync(env: LockEnv, leader: Leader, route: Route, sync: Sync): void {
    const { term } = leader.office;
    leader.neededMs = env.now;
    // Only a sync of this term shows that its sender ignores earlier leaders.
    if (sync.term < term) return this.#sendGrant(env, route, sync, { locks: [], results: [] });
    const known = this.#proxyOf(leader, route);
    if (known !== undefined && known.sync.number >= sync.number) return;
    const fresh = { exchange: new Exchange<Change, Result>(() => 0), calls: new Map() };
    const proxy = known ?? { ...fresh, sync, heardMs: env.now };
    this.#translate(proxy, route, sync, env.now);
    if (known === undefined) proxy.exchange.push({ type: 'reported' });
    const { sentMs, isLeaving } = sync;
    const parcel = proxy.exchange.pack(true);
    const request = { type: 'lock-request', term, session: 1, sentMs, isLeaving, parcel } as const;
    leader.handleRequest(env, route, request);
    const caller = leader.callers.get(route.nodeId);
    if (caller === undefined) return;
    caller.isOld = true;
    this.#proxies.set(caller, proxy);
  }

  /** Returns false if the reply is for a caller with a session of its own. */
  handleReply(env: LockEnv, leader: Leader, route: Route, reply: Reply): boolean {
    const proxy = this.#proxyOf(leader, route);
    if (proxy === undefined) return false;
    const { calls, exchange, sync } = proxy;
    for (const result of exchange.unpack(reply.parcel) ?? []) {
      if (!('call' in result) || result.type === 'reserved' || !calls.has(result.call)) continue;
      const { type, call } = result;
      if (type === 'granted') this.#tokens.set(keyOf(route.nodeId, call), result.token);
      if (type === 'full' || type === 'again') calls.delete(call);
      else if (type === 'granted') calls.set(call, result.token);
      else if (type !== 'left') calls.set(call, type === 'busy' ? 'elsewhere' : type);
    }
    const { coveredMs } = reply;
    const locks = [...calls].flatMap(([call, token]) =>
      typeof token === 'number' && coveredMs !== undefined ? { call, token } : [],
    );
    const results = [...calls].flatMap(([call, result]) =>
      typeof result === 'string' ? { call, result } : [],
    );
    // The holder counts a whole lease from `sentMs`, so an earlier time shortens it to the claim.
    this.#sendGrant(env, route, { ...sync, sentMs: coveredMs ?? sync.sentMs }, { locks, results });
    return true;
  }

  sendReport(env: LockEnv, leader: Leader, to: Route): void {
    const locks: ReportedLock[] = [];
    let room = NODES_NAMED_MAX;
    for (const lock of leader.list(env.now)) {
      const waiters = lock.waiters.slice(0, room);
      room -= waiters.length;
      if (locks.push({ ...lock, waiters }) === SYNCED_LOCKS_MAX) break;
    }
    this.#node.send(env, to, { type: 'lock-report', term: leader.office.term, locks });
  }

  #proxyOf(leader: Leader, { nodeId }: Route): Proxy | undefined {
    const caller = leader.callers.get(nodeId);
    return caller && this.#proxies.get(caller);
  }

  #translate(proxy: Proxy, { nodeId }: Route, sync: Sync, now: number): void {
    const { calls, exchange } = proxy;
    const open = new Set([...sync.calls, ...sync.jobs].map(({ call }) => call));
    // After so long a silence the leader may have freed its locks, so their grants are void.
    const hasLapsed = now - proxy.heardMs >= LEASE_MS;
    for (const call of calls.keys()) {
      if (open.has(call) && !hasLapsed) continue;
      calls.delete(call);
      exchange.push({ type: 'release', call });
    }
    for (const { call, name, state, waitedMs } of sync.calls) {
      if (calls.has(call) || name === '') continue;
      const known = state === 'holds' ? this.#tokens.get(keyOf(nodeId, call)) : undefined;
      const [token, ifAvailable] = [state === 'holds' ? known || 1 : 0, state === 'tries'];
      calls.set(call, known);
      const names = [name];
      exchange.push({
        type: 'acquire',
        call,
        names,
        leaseMs: LEASE_MS,
        ifAvailable,
        waitedMs,
        token,
      });
    }
    for (const job of sync.jobs.filter(({ call }) => !calls.has(call))) {
      calls.set(job.call, undefined);
      exchange.push({ type: 'job', ...job });
    }
    proxy.sync = sync;
    proxy.heardMs = now;
  }

  #sendGrant(env: LockEnv, to: Route, sync: Sync, news: Pick<Grant, 'locks' | 'results'>): void {
    const { sentMs, isLeaving, jobs } = sync;
    const mayExit = isLeaving && jobs.length === 0;
    const { term } = this.#node;
    this.#node.send(env, to, { type: 'lock-grant', term, sentMs, ...news, mayExit });
  }
}

function keyOf(nodeId: NodeId, call: number): string {
  return `${nodeId}/${call}`;
}
