/**
 * Discovery through a Lease with one annotation for each process: its address, a time, and a mark
 * if it is a guest.
 *
 * Patches of different annotations do not conflict, and each returns the whole Lease. So of two
 * processes that start together, the later one sees the earlier one. The list may omit processes,
 * because the referee decides who leads.
 */
import { createHash } from 'node:crypto';
import { isGuestEntry } from '../../cluster/discovery/listed-processes.ts';
import { parseSeed } from '../../cluster/options/seed.ts';
import type { SeedsFunction, SeedsRequest } from '../../cluster/options/seeds-function.ts';
import { withNotes, type SeedsResult } from '../../cluster/options/seeds-function.ts';
import type { Lease, LeaseState } from './lease.ts';

/** @param isObserver true for a node that only reads the list */
export function leaseSeeds(lease: Lease, isObserver: boolean): SeedsFunction {
  if (isObserver) return async (request) => resultOf(await lease.get(request), request);
  /** Ids that were listed once. */
  const entered = new Set<string>();

  async function seeds(request: SeedsRequest): Promise<SeedsResult> {
    let state = await lease.get(request);
    if (state.version === undefined) state = await lease.ensure(request);
    const key = keyOf(request);
    const entries = entriesOf(state);
    const own = entries.find((entry) => entry.key === key);
    // A newcomer displaces an entry, because all listed processes may have crashed.
    const mayEnter = entries.length < ENTRIES_MAX || !entered.has(request.id);
    if (own === undefined ? !mayEnter : own.ageMs < RENEWAL_MS) return resultOf(state, request);
    const others = entries.filter(({ address }) => address !== request.address);
    const kept = new Set(others.slice(0, ENTRIES_MAX - 1).map((entry) => entry.key));
    const dropped = keysOf(state).filter((each) => !kept.has(each));
    const time = new Date(state.wallMs ?? Date.now()).toISOString();
    const changes = Object.fromEntries(dropped.map((each) => [each, null]));
    const text = `${request.address} ${time}${isGuestEntry(request) ? ` ${GUEST}` : ''}`;
    const written = await lease.patch(request, { ...changes, [key]: text });
    if (written.version === undefined) return resultOf(state, request);
    entered.add(request.id);
    return resultOf(written, request);
  }

  async function remove(request: SeedsRequest): Promise<void> {
    // The Lease of another cluster stays untouched.
    if (entered.delete(request.id)) await lease.patch(request, { [keyOf(request)]: null });
  }

  return Object.assign(seeds, { remove });
}

interface Entry {
  readonly key: string;
  readonly address: string;
  readonly time: string;
  readonly ageMs: number;
  readonly isGuest: boolean;
}

/** Returns the entries that are readable and have not expired, newest first. */
function entriesOf(state: LeaseState): Entry[] {
  const nowMs = state.wallMs ?? Date.now();
  return keysOf(state)
    .map((key) => {
      const [address = '', time = '', role] = state.annotations[key]!.split(' ');
      return { key, address, time, ageMs: nowMs - Date.parse(time), isGuest: role === GUEST };
    })
    .filter(({ address }) => parseSeed(address)?.type === 'host')
    .filter(({ ageMs }) => Math.abs(ageMs) < EXPIRY_MS)
    .sort((a, b) => a.ageMs - b.ageMs);
}

/** The other entries of a first result were written before the own one. */
function resultOf(state: LeaseState, request: SeedsRequest): SeedsResult {
  const listEntries = entriesOf(state)
    .filter(({ address, isGuest }) => !isGuest && address !== request.address)
    .map(({ key, address, time }) => ({ id: key, address, version: time }));
  return withNotes(addressesOf(state), { listEntries });
}

export function addressesOf(state: LeaseState): string[] {
  return entriesOf(state).map(({ address }) => address);
}

function keysOf({ annotations }: LeaseState): string[] {
  return Object.keys(annotations).filter((key) => key.startsWith(KEY_PREFIX));
}

/** Hashes the id, because a key is short and has few kinds of characters. */
function keyOf({ id }: SeedsRequest): string {
  return KEY_PREFIX + createHash('sha256').update(id).digest('hex').slice(0, 12);
}

const GUEST = 'guest';
const KEY_PREFIX = 'hearsay/process-';
/** One running process is enough to join. The limit keeps the answers small in large clusters. */
export const ENTRIES_MAX = 16;
/** An idle node calls every 30 s, so it writes at every second call. */
const RENEWAL_MS = 45_000;
/** Outlasts one failed renewal. Later, the address may belong to a pod of another application. */
const EXPIRY_MS = 120_000;
