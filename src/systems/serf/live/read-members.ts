import { HearsayError, ByteReader, type HostPort } from '../../../core/index.ts';
import { codeOf } from '../../../live/net/error-code.ts';
import { askInTurn } from '../../observe/ask-in-turn.ts';
import type { MemberReader } from '../../observe/member-reader.ts';
import type { ReaderOptions } from '../../observe/reader-options.ts';
import type { ObservedMember } from '../../observe/observed-member.ts';
import { ClosedError } from '../../observe/tcp-exchange.ts';
import { askMember, type AskOptions } from './ask-member.ts';
import { parseKeys } from './encryption.ts';
import { struct, Struct, textOf } from './msgpack.ts';
import { MessageType, type ClusterSecrets, type MemberlistMessage } from './stream-decoder.ts';
import { SerfType } from './serf-messages.ts';
import { decodeTags } from './tags.ts';

/** Reads the members of Serf, Consul, Nomad, Alertmanager, Loki, and others that use memberlist. */
export function readSerf(options: ReaderOptions): MemberReader {
  return new SerfReader(options);
}

/**
 * Asks a member for its list, as members do with each other every 30 s, but with an empty list in
 * the question. So the member learns nothing.
 */
class SerfReader implements MemberReader {
  readonly #timeoutMs: number;
  readonly #given: readonly HostPort[];
  readonly #secrets: ClusterSecrets;
  readonly #tls: ReaderOptions['tls'];
  /** Undefined until a node has answered. */
  #isDskit: boolean | undefined;
  readonly #closed = new AbortController();
  /** Node that answered last. */
  #node: HostPort | undefined;
  /** Members with the node that listed them last. */
  #members: ReadonlyMap<string, SourcedMember> = new Map();

  constructor({ nodes, keys, cluster = '', timeoutMs, tls }: ReaderOptions) {
    this.#tls = tls;
    this.#given = nodes;
    this.#secrets = { keys: parseKeys(keys), label: cluster };
    this.#timeoutMs = timeoutMs;
  }

  async read(): Promise<readonly ObservedMember[]> {
    const last = this.#node;
    const given =
      last === undefined ? this.#given : [last, ...this.#given.filter((node) => node !== last)];
    const answer = await askInTurn(given, this.#members.values(), this.#timeoutMs, async (...ask) =>
      this.#ask(...ask),
    );
    const source = this.#node;
    const listed = membersOf(answer, this.#members).map((member) => ({ ...member, source }));
    // Members forget dead ones at different times. So only the node that listed one can drop it.
    const kept = [...this.#members.values()].filter(
      (member) => member.status !== 'alive' && member.source !== source,
    );
    this.#members = new Map([...kept, ...listed].map((member) => [member.name, member]));
    return [...this.#members.values()].map(({ source: _, ...member }) => member);
  }

  close(): void {
    this.#closed.abort();
  }

  /** Finds the transport with the first answer: dskit closes a plain stream without a word. */
  async #ask(node: HostPort, timeoutMs: number): Promise<MemberlistMessage> {
    const end = performance.now() + timeoutMs;
    try {
      return await this.#askWithKeys(node, timeoutMs, this.#isDskit ?? false);
    } catch (error) {
      if (this.#isDskit !== undefined || !(error instanceof ClosedError)) throw error;
      const leftMs = Math.ceil(Math.max(1, end - performance.now()));
      return this.#askWithKeys(node, leftMs, true).catch((second: unknown) => {
        // A member without a label has closed because of the label, and now misses encryption.
        throw this.#secrets.label !== '' && codeOf(second) === 'WRONG_KEY' ? error : second;
      });
    }
  }

  /** A member knows only some keys while they change, so each is tried. */
  async #askWithKeys(
    node: HostPort,
    timeoutMs: number,
    isDskit: boolean,
  ): Promise<MemberlistMessage> {
    const { keys, label } = this.#secrets;
    const { signal } = this.#closed;
    let failure: unknown;
    for (const key of keys.length > 0 ? keys : [undefined]) {
      const secrets = { label, keys: key === undefined ? [] : [key, ...keys] };
      try {
        const state = await readState(node, {
          secrets,
          timeoutMs,
          signal,
          tls: this.#tls,
          isDskit,
        });
        this.#node = node;
        this.#isDskit = isDskit;
        return state;
      } catch (error) {
        failure ??= error;
        if (!(error instanceof HearsayError) || error.code !== 'WRONG_KEY') break;
      }
    }
    throw failure;
  }
}

interface SourcedMember extends ObservedMember {
  readonly source: HostPort | undefined;
}

const QUESTION = struct(MessageType.PushPull, { Nodes: 0, UserStateLen: 0, Join: false });

/** Returns the state of a member: its list, and the data of the program on top of memberlist. */
export async function readState(node: HostPort, options: AskOptions): Promise<MemberlistMessage> {
  return checkAnswer(await askMember(node, QUESTION, options));
}

/** @throws HearsayError BAD_ANSWER or WRONG_KEY */
function checkAnswer(message: MemberlistMessage): MemberlistMessage {
  const { header, type } = message;
  if (type === MessageType.PushPull) return message;
  const why = type === MessageType.Error ? header.text('Error') : `message ${type}`;
  const isAboutKey = /encrypt|decrypt/.test(why);
  throw isAboutKey
    ? new HearsayError('WRONG_KEY', `the cluster uses a different key or is not encrypted: ${why}`)
    : new HearsayError('BAD_ANSWER', `the node did not send its member list: ${why}`);
}

export function membersOf(
  { members, userState }: MemberlistMessage,
  known: ReadonlyMap<string, ObservedMember> = new Map(),
): ObservedMember[] {
  const isSerf = userState[0] === SerfType.PushPull;
  const serf = isSerf ? Struct.read(new ByteReader(userState, 1)) : new Struct(null);
  const left = new Set(
    serf.list('LeftMembers').flatMap((name) => (name instanceof Uint8Array ? [textOf(name)] : [])),
  );
  const listed = members.map(({ address, meta, name, state }): ObservedMember => {
    const status = state === 'dead' && left.has(name) ? 'left' : state;
    return { name, address, status, tags: decodeTags(meta) };
  });
  const names = new Set(listed.map(({ name }) => name));
  const gone = serf
    .keys('StatusLTimes')
    .filter((name) => !names.has(name))
    .map((name): ObservedMember => {
      const { address = '', tags = {} } = known.get(name) ?? {};
      return { name, address, status: left.has(name) ? 'left' : 'dead', tags };
    });
  return [...listed, ...gone];
}
