/**
 * Sends long answers over streams, one page at a time: the next page is made when the page before
 * has left this node. So a long answer takes little memory and delays no other message.
 */
import type { Peer } from '../../core/index.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { Message } from '../wire/messages.ts';
import type { Pages } from '../wire/pages.ts';
import { Timer } from '../contract/timers.ts';

export class StreamSender {
  /** Unfinished answers by receiver. */
  #queues: Map<Peer, SendQueue> | undefined;
  readonly #nextSeq: () => number;

  constructor(nextSeq: () => number) {
    this.#nextSeq = nextSeq;
  }

  /** True while an answer with messages of this type is on its way to the peer. */
  isSending(to: Peer, type: string): boolean {
    return this.waitingCount(to, type) > 0;
  }

  /** Number of unfinished answers to the peer with messages of this type. */
  waitingCount(to: Peer, type: string): number {
    const answers = this.#queues?.get(to)?.answers ?? [];
    return answers.filter((answer) => answer.type === type).length;
  }

  /**
   * Sends an answer. Answers to the same peer take turns, one page each.
   *
   * @param type type of its messages
   * @param onDone called with the last page; messages sent then arrive after it
   */
  send<M extends Message>(
    env: MembershipEnv<M>,
    to: Peer,
    type: M['type'],
    pages: Pages<M>,
    onDone?: (env: MembershipEnv<M>) => void,
  ): void {
    const known = this.#queues?.get(to);
    const queue = known ?? { token: this.#nextSeq(), answers: [] };
    const { subject } = pages;
    const old = queue.answers.findIndex(
      (each) => each.type === type && each.pages.subject === subject,
    );
    if (subject !== undefined && old >= 0) queue.answers.splice(old, 1);
    if (queue.answers.length >= ANSWERS_MAX) return;
    queue.answers.push({ type, pages, onDone });
    if (known !== undefined) return;
    const isKept = env.keep(to);
    (this.#queues ??= new Map()).set(to, queue);
    this.#sendPage(env, to, queue);
    if (!isKept) this.#queues.delete(to); // The address book is full: the route lapses now.
  }

  /** Sends the next page to a peer, because the page before has left this node. */
  handlePageSent(env: MembershipEnv, token: number): void {
    for (const [to, queue] of this.#queues ?? []) {
      if (queue.token !== token) continue;
      if (queue.answers.length > 0) this.#sendPage(env, to, queue);
      else this.#delete(env, to);
      return;
    }
  }

  /** Drops the answers to a peer after a failed send, because their pages would have a gap. */
  handleSendFailure(env: MembershipEnv, peer: Peer, token: number): void {
    if (this.#queues?.get(peer)?.token === token) this.#delete(env, peer);
  }

  #sendPage(env: MembershipEnv<Message>, to: Peer, { answers, token }: SendQueue): void {
    const answer = answers.shift()!;
    env.sendReliably(to, answer.pages.next(env.now), token, 'bulk');
    if (answer.pages.isDone) answer.onDone?.(env);
    else answers.push(answer);
    env.afterSent(to, 'bulk', Timer.PageSent, token);
  }

  #delete(env: MembershipEnv, to: Peer): void {
    this.#queues?.delete(to);
    env.forget(to);
  }
}

/** Usually there are at most three: members, state and events. */
const ANSWERS_MAX = 64;

interface SendQueue {
  /** Token of all pages to this peer. */
  readonly token: number;
  readonly answers: {
    readonly type: string;
    readonly pages: Pages<Message>;
    readonly onDone: ((env: MembershipEnv<Message>) => void) | undefined;
  }[];
}
