/**
 * Plays a transcript of the lock protocol. A line at the margin is a command or a comment. The
 * indented lines are what follows from it; `play` writes them anew. Each message takes 1 ms.
 *
 * | command                | effect                                                        |
 * | ---------------------- | ------------------------------------------------------------- |
 * | `settle 32`            | seconds that a founding waits                                 |
 * | `start a b`            | starts processes, and lists them                              |
 * | `unlist a`, `expire a` | no list shows the process; with `expire` it knows that        |
 * | `relist a`             | the lists show it again                                       |
 * | `lock a x`, `try a x`  | takes a lock, with `try` only if it is available              |
 * | `release a x`          | ends the oldest such call                                     |
 * | `job a key 3`          | applies for a job that is due at this second                  |
 * | `leave a`              | hands over, then stops                                        |
 * | `crash a`              | its address refuses connections, and stays listed             |
 * | `cut a b`, `heal`      | these processes reach only each other                         |
 * | `run 2`, `watch 0.1`   | lets seconds pass; `watch` also prints messages               |
 * | `status a`             | prints the voters, or what blocks                             |
 */
import { ANYONE, ByteReader, ByteWriter, nodeId, RecordingEnv } from '../../src/core/index.ts';
import type { Effect } from '../../src/core/index.ts';
import { RouteBook } from '../../src/core/transport/route-book.ts';
import { lockCodec } from '../../src/features/locks/codec.ts';
import type { LockEnv, LockEvent } from '../../src/features/locks/env.ts';
import type { LockMessage } from '../../src/features/locks/messages.ts';
import { LockFeature } from '../../src/features/locks/protocol.ts';
import type { LockRecord } from '../../src/features/locks/record.ts';
import type { FeatureHandOver } from '../../src/membership/env.ts';

export function play(transcript: string): string {
  const stage = new Stage();
  const lines = transcript.split('\n').filter((line) => !line.startsWith(' '));
  return lines.flatMap((line) => [line, ...stage.perform(line)]).join('\n');
}

interface Process {
  readonly name: string;
  readonly locks: LockFeature;
  readonly env: RecordingEnv<LockMessage, LockEvent>;
  /** Names of locks and keys of jobs. The index is the id of the call. */
  readonly calls: (string | undefined)[];
  handOver?: FeatureHandOver;
}

class Stage {
  readonly #book = new RouteBook({ permanent: true });
  readonly #running = new Map<string, Process>();
  readonly #listed = new Set<string>();
  readonly #expired = new Set<string>();
  #side: readonly string[] = [];
  #settleMs = 0;
  #now = 0;
  #count = 0;
  #showsMessages = false;
  #output: string[] = [];
  readonly #queue: { readonly atMs: number; readonly run: () => void }[] = [];

  perform(line: string): string[] {
    const [command = '', ...words] = line.split(' ');
    const [name = '', subject = '', due] = words;
    const process = this.#running.get(name)!;
    const act = (run: (locks: LockFeature, env: LockEnv) => unknown): void =>
      this.#act(process, run);
    const id = (): number => process.calls.push(subject) - 1;
    const commands: Record<string, () => unknown> = {
      '': () => {},
      '#': () => {},
      settle: () => (this.#settleMs = Number(name) * 1000),
      start: () => this.#start(words),
      unlist: () => words.forEach((each) => this.#listed.delete(each)),
      expire: () => words.forEach((each) => this.#listed.delete(each) && this.#expired.add(each)),
      relist: () => words.forEach((each) => this.#listed.add(each) && this.#expired.delete(each)),
      lock: () => act((locks, env) => locks.acquire(env, { id: id(), name: subject })),
      try: () =>
        act((locks, env) => locks.acquire(env, { id: id(), name: subject, ifAvailable: true })),
      release: () => {
        const call = process.calls.indexOf(subject);
        process.calls[call] = undefined;
        act((locks, env) => locks.release(env, call));
      },
      job: () => {
        const job = { id: id(), key: subject, dueMs: EPOCH_MS + Number(due) * 1000 };
        act((locks, env) => locks.applyForJob(env, job));
      },
      leave: () => act((locks, env) => (process.handOver = locks.startHandOver(env))),
      crash: () => words.forEach((each) => this.#running.delete(each)),
      cut: () => (this.#side = words),
      heal: () => (this.#side = []),
      run: () => this.#run(Number(name) * 1000),
      watch: () => this.#run(Number(name) * 1000),
      status: () => this.#printStatus(process),
    };
    this.#output = [];
    this.#showsMessages = command === 'watch';
    commands[command]!();
    return this.#output;
  }

  #start(names: readonly string[]): void {
    const book = this.#book;
    for (const name of names) this.#listed.add(name);
    for (const name of names) {
      const seed = ++this.#count;
      const locks = new LockFeature({
        book,
        live: () =>
          [...this.#running.values()].flatMap((other) =>
            this.#isCut(name, other.name) ? [] : other.env.self,
          ),
        nameOf: () => undefined,
        permits: () => true,
        checkRole: () => {},
        reject: () => {},
        nextToken: () => ++this.#count,
      });
      const env = new RecordingEnv<LockMessage, LockEvent>(
        book.peer(addressOf(name), nodeId(name.charCodeAt(0), seed)),
        seed,
      );
      const process = { name, locks, env, calls: [] };
      this.#running.set(name, process);
      this.#act(process, (_, current) =>
        locks.start(current, {
          settleMs: this.#settleMs,
          mayVote: true,
          addresses: () => [...this.#listed].map(addressOf),
          listedForMs: () => (this.#expired.has(name) ? 0 : Infinity),
          problem: undefined,
        }),
      );
    }
  }

  #run(ms: number): void {
    const endMs = this.#now + ms;
    while (this.#queue.length > 0 && this.#queue[0]!.atMs <= endMs) {
      const { atMs, run } = this.#queue.shift()!;
      this.#now = atMs;
      run();
    }
    this.#now = endMs;
  }

  #after(ms: number, run: () => void): void {
    const atMs = this.#now + ms;
    const before = this.#queue.findLastIndex((entry) => entry.atMs <= atMs);
    this.#queue.splice(before + 1, 0, { atMs, run });
  }

  #act(process: Process, run: (locks: LockFeature, env: LockEnv) => unknown): void {
    const { name, env, locks } = process;
    if (this.#running.get(name) !== process) return;
    env.now = this.#now;
    env.wallMs = EPOCH_MS + this.#now;
    run(locks, env);
    process.handOver?.sendTo(env as LockEnv, env.self);
    for (const effect of env.take()) this.#apply(process, effect);
    if (process.handOver?.isDone() !== true) return;
    this.#print(name, 'exits');
    this.#running.delete(name);
    this.#listed.delete(name);
  }

  #apply(process: Process, effect: Effect<LockMessage, LockEvent>): void {
    if (effect.type === 'emit') this.#print(process.name, eventText(process, effect.event));
    else if (effect.type === 'after') {
      const wake = (): void =>
        this.#act(process, (locks, env) => locks.handleTimer(env, effect.timer, effect.arg));
      this.#after(effect.delayMs, wake);
    } else if (effect.type === 'send' || effect.type === 'sendReliably') {
      const token = effect.type === 'send' ? undefined : effect.token;
      this.#after(1, () => this.#deliver(process, effect.to, throughCodec(effect.message), token));
    }
  }

  #deliver(from: Process, to: number, message: LockMessage, token: number | undefined): void {
    const name = nameAt(this.#book.addressOf(to));
    const receiver = this.#running.get(name);
    const show = (text: string): void => {
      if (this.#showsMessages) this.#print(from.name, `→ ${name}  ${text}`);
    };
    if (this.#isCut(from.name, name)) return;
    if (receiver === undefined) {
      if (token === undefined) return;
      show('refused');
      return this.#act(from, (locks, env) => locks.handleSendFailure(env, to, token, 'refused'));
    }
    if (to !== receiver.env.self && this.#book.nodeIdOf(to) !== ANYONE) return;
    show(messageText(message));
    this.#act(receiver, (locks, env) => locks.handleMessage(env, from.env.self, message));
  }

  #isCut(a: string, b: string): boolean {
    return this.#side.includes(a) !== this.#side.includes(b);
  }

  #printStatus({ name, locks }: Process): void {
    if (locks.state === 'ready') return this.#print(name, `sees ${recordText(locks.node.record)}`);
    this.#print(name, 'has no leader');
    for (const { address, reason } of locks.blockers) {
      this.#print(name, `waits: ${nameAt(address)} ${reason.replace(/:.*/, '')}`);
    }
  }

  #print(name: string, text: string | undefined): void {
    if (text !== undefined)
      this.#output.push(`${(this.#now / 1000).toFixed(3).padStart(9)}  ${name} ${text}`);
  }
}

function eventText({ calls }: Process, event: LockEvent): string | undefined {
  if (event.type === 'lock-leader-elected') {
    return `${event.isFounding ? 'founds' : 'is elected in'} term ${event.term}`;
  }
  if (event.type === 'lock-granted') return `holds ${event.name} with token ${event.token}`;
  if (event.type === 'lock-lost') return `aborts ${calls[event.id]}`;
  if (event.type === 'lock-busy') return `finds ${calls[event.id]} taken`;
  return event.type === 'lock-job-decided' ? `job ${calls[event.id]}: ${event.result}` : undefined;
}

function messageText(message: LockMessage): string {
  const type = message.type.slice('lock-'.length);
  if (message.type === 'lock-ask')
    return message.isVote ? `ask for a vote in term ${message.term}` : 'poll';
  if (message.type === 'lock-answer') return `answer ${message.yes ? 'yes' : 'no'}`;
  if (message.type === 'lock-write')
    return `write ${message.record.version}: ${recordText(message.record)}`;
  if (message.type === 'lock-ack') return `ack ${message.version}`;
  if (message.type === 'lock-grant') {
    const tokens = message.locks.map(({ token }) => ` token ${token}`).join('');
    return `grant${tokens}${message.mayExit ? ', may exit' : ''}`;
  }
  if (message.type !== 'lock-sync') return type;
  const calls = message.calls.map(({ state, name }) => `, ${state} ${name}`).join('');
  return `sync${calls}${message.isLeaving ? ', leaving' : ''}`;
}

function recordText({ voters, locks }: LockRecord): string {
  const holders = locks.map(
    ({ name, holder }) => `, ${name} at ${String.fromCharCode(parseInt(holder.slice(0, 8), 16))}`,
  );
  return `voters ${voters.map(({ address }) => nameAt(address)).join(' ')}${holders.join('')}`;
}

function throughCodec(message: LockMessage): LockMessage {
  const to = new ByteWriter();
  lockCodec.write(message, to);
  return lockCodec.read(message.type, new ByteReader(to.copy()))!;
}

function addressOf(name: string): string {
  return `10.0.0.${name.charCodeAt(0)}:7946`;
}

function nameAt(address: string): string {
  return String.fromCharCode(Number(/(\d+):/.exec(address)![1]));
}

/** Wall clock at the start. It is small, so that terms and tokens are easy to read. */
const EPOCH_MS = 1000;
