import { setMaxListeners } from 'node:events';
import type { HearsayError } from '../../../core/index.ts';
import type { MemberReader } from '../../observe/member-reader.ts';
import type { ReaderOptions } from '../../observe/reader-options.ts';
import type { ObservedMember } from '../../observe/observed-member.ts';
import { placeText } from '../../observe/tcp-exchange.ts';
import { askNode } from './ask-node.ts';
import { contactsOf, type Contact } from './cluster-view.ts';
import { mergeViews } from './merge-views.ts';
import { Reading } from './reading.ts';

/**
 * Longest wait for other nodes after the first answer: three round trips to another continent, for
 * TCP, TLS and the command.
 */
const OTHERS_MS = 500;

export function readRedisCluster(options: ReaderOptions): MemberReader {
  return new RedisClusterReader(options);
}

/** Asks all nodes at the same time, because each one has its own view of the others. */
class RedisClusterReader implements MemberReader {
  readonly #options: ReaderOptions;
  readonly #closing = new AbortController();
  /** Nodes that the last reading found. */
  #listed: readonly Contact[] = [];
  /** Addresses that still have to answer, also in earlier readings. */
  readonly #pending = new Set<string>();
  /** Addresses that did not answer in time. Readings ask them, but do not wait for them. */
  readonly #silent = new Set<string>();

  constructor(options: ReaderOptions) {
    this.#options = options;
    setMaxListeners(0, this.#closing.signal); // One for each connection.
  }

  async read(): Promise<readonly ObservedMember[]> {
    const reading = new Reading(this.#listed.length);
    const endsAt = performance.now() + this.#options.timeoutMs;
    const waitForOthers = async (): Promise<void> => {
      await reading.firstView;
      const leftMs = Math.max(0, endsAt - performance.now());
      await new Promise((resolve) => {
        setTimeout(resolve, Math.min(OTHERS_MS, leftMs)).unref();
      });
    };
    const given = this.#options.nodes.map((to): Contact => ({ to, hostName: '' }));
    await Promise.race([this.#askAll([...given, ...this.#listed], reading), waitForOthers()]);
    for (const place of this.#silent) if (!reading.asked.has(place)) this.#silent.delete(place);
    for (const place of this.#pending) this.#silent.add(place);
    const views = reading.end();
    this.#listed = contactsOf(views);
    return mergeViews(views);
  }

  close(): void {
    this.#closing.abort();
  }

  async #askAll(contacts: readonly Contact[], reading: Reading): Promise<void> {
    await Promise.all(
      contacts.map(async (contact) => {
        const place = placeText(contact.to);
        if (this.#pending.has(place) || !reading.startAsking(place)) return;
        const answer = this.#ask(contact, place, reading);
        await (this.#silent.has(place) ? Promise.race([answer, reading.firstView]) : answer);
      }),
    );
  }

  /** Asks a node, and then those that it lists. */
  async #ask(contact: Contact, place: string, reading: Reading): Promise<void> {
    this.#pending.add(place);
    const options = { ...this.#options, signal: this.#closing.signal };
    const answer = await askNode(contact, options).catch((error: unknown) => error as HearsayError);
    this.#pending.delete(place);
    if (answer instanceof Error) return reading.addError(answer);
    this.#silent.delete(place);
    reading.addView(answer);
    await this.#askAll(contactsOf([answer]), reading);
  }
}
