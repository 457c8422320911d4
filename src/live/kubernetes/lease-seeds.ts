/**
 * Discovery through a Lease with one annotation for each process: its address, and a time.
 *
 * Patches of different annotations do not conflict, and each returns the whole Lease. So of two
 * processes that start together, the later one sees the earlier one. The list may omit processes,
 * because the referee decides who leads.
 */
import { createHash } from 'node:crypto';
import { parseSeed } from '../../cluster/options/seed.ts';
import type { SeedsFunction, SeedsRequest } from '../../cluster/options/seeds-function.ts';
import type { Lease, LeaseState } from './lease.ts';

/** @param isObserver true for a node that only reads the list */
export function leaseSeeds(lease: Lease, isObserver: boolean): SeedsFunction {
  if (isObserver) return async (request) => addressesOf(await lease.get(request));
  /** Ids that were listed once. */
  const entered = new Set<string>();

  async function seeds(request: SeedsRequest): Promise<string[]> {
    let state = await lease.get(request);
    if (state.version === undefined) state = await lease.ensure(request);
    const key = keyOf(request);
    const entries = entriesOf(state);
    const own = entries.find((entry) => entry.key === key);
    // A newcomer displaces an entry, because all listed processes may have crashed.
    const mayEnter = entries.length < ENTRIES_MAX || !entered.has(request.id);
    if (own === undefined ? !mayEnter : own.ageMs < RENEWAL_MS) return addressesOf(state);
    const others = entries.filter(({ address }) => address !== request.address);
    const kept = new Set(others.slice(0, ENTRIES_MAX - 1).map((entry) => entry.key));
    const dropped = keysOf(state).filter((each) => !kept.has(each));
    const time = new Date(state.wallMs ?? Date.now()).toISOString();
    const changes = Object.fromEntries(dropped.map((each) => [each, null]));
    const written = await lease.patch(request, { ...changes, [key]: `${request.address} ${time}` });
    if (written.version === undefined) return addressesOf(state);
    entered.add(request.id);
    return addressesOf(written);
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
  readonly ageMs: number;
}

/** Returns the entries that are readable and have not expired, newest first. */
function entriesOf(state: LeaseState): Entry[] {
  const nowMs = state.wallMs ?? Date.now();
  return keysOf(state)
    .map((key) => {
      const [address = '', time = ''] = state.annotations[key]!.split(' ');
      return { key, address, ageMs: nowMs - Date.parse(time) };
    })
    .filter(({ address }) => parseSeed(address)?.type === 'host')
    .filter(({ ageMs }) => Math.abs(ageMs) < EXPIRY_MS)
    .sort((a, b) => a.ageMs - b.ageMs);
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

const KEY_PREFIX = 'hearsay/process-';
/** One running process is enough to join. The limit keeps the answers small in large clusters. */
export const ENTRIES_MAX = 16;
/** An idle node calls every 30 s, so it writes at every second call. */
const RENEWAL_MS = 45_000;
/** Outlasts one failed renewal. Later, the address may belong to a pod of another application. */
const EXPIRY_MS = 120_000;
