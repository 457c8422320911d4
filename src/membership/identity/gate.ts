/**
 * All messages of a node with an identity pass here. Outgoing ones are signed. Incoming ones reach
 * the protocol only from a trusted sender, and only with the items that their authors have signed.
 */
import {
  BoundedMap,
  ANYONE,
  invariantBroken,
  ByteReader,
  ByteWriter,
  PACKET_BYTES_MAX,
  STREAM_BYTES_MAX,
} from '../../core/index.ts';
import type { Book, Codec, NodeId, Peer, Proof } from '../../core/index.ts';
import type { MemberTable } from '../members/member-table.ts';
import type { MembershipEnv } from '../contract/env.ts';
import type { BaseMessage, Message } from '../wire/messages.ts';
import type { SharedConfig } from '../contract/process-shared-data.ts';
import { periodFault } from '../trust/trust.ts';
import { identityCodec, NO_CERTIFICATE, readProofs, writeProofs } from '../wire/identity-codec.ts';
import type { IdentityFault } from '../trust/identity-faults.ts';
import type { SignedMessage } from '../wire/identity-messages.ts';
import type { Refusals } from './refusals.ts';
import type { Author, Signer } from './signer.ts';
import { messageStatement, type ProofOf, type Statement } from './statements.ts';

interface GatedNode {
  readonly book: Book;
  readonly config: SharedConfig;
  readonly roster: MemberTable;
  readonly refusals: Refusals;
  readonly selfSlot: number;
  readonly self: { readonly signer: Signer | undefined };
}

/** Covers all messages, those of the features too. */
export interface MessageFormat {
  readonly codec: Codec<Message>;
  /** Gives each item its proof, in the order of the wire. Undefined if no message is left. */
  withProofs(message: Message, proofOf: ProofOf): Message | undefined;
}

export class Gate {
  readonly #node: GatedNode;
  readonly #format: MessageFormat;
  /** Certificates that senders have attached. The member list has the others. */
  readonly #senders = new BoundedMap<NodeId, Uint8Array>(SENDERS_MAX);
  #introduceUntilMs = -Infinity;

  constructor(node: GatedNode, format: MessageFormat) {
    this.#node = node;
    this.#format = format;
  }

  wrap(env: MembershipEnv): MembershipEnv {
    if (this.#node.selfSlot < 0) this.introduce(env);
    // With a wrong clock, this node would reject all members, and then accuse them.
    if (!this.#isValid(env)) return signingEnv(env, () => undefined);
    return signingEnv(env, (to, message, bytesMax) => this.seal(env, to, message, bytesMax));
  }

  /** Attaches the certificate of this node to its messages, until gossip has spread it. */
  introduce(env: MembershipEnv): void {
    this.#introduceUntilMs = env.now + INTRODUCTION_MS;
  }

  /** Returns the content of a message, or undefined if it is refused. */
  open(env: MembershipEnv, from: Peer, message: BaseMessage): Message | undefined {
    const { refusals } = this.#node;
    if (!this.#isValid(env)) return undefined;
    if (message.type === 'identity-refusal') {
      this.introduce(env);
      refusals.handleRefusal(env, from, message.fault);
    } else if (message.type === 'signed') {
      const fault = this.#senderFault(env, from, message);
      if (fault === undefined) return this.#readBody(env, from, message.body);
      refusals.rejectSender(env, from, fault);
    } else refusals.rejectSender(env, from, 'missing');
    return undefined;
  }

  /** Signs a message for its receiver. Returns undefined if nothing of it may be sent. */
  seal(
    env: MembershipEnv,
    peer: Peer,
    message: Message,
    bytesMax = STREAM_BYTES_MAX,
  ): SignedMessage | undefined {
    const { book, config, roster } = this.#node;
    const body = this.#writeBody(message);
    if (body === undefined) return undefined;
    const to = book.nodeIdOf(peer);
    const proof = this.#signer.sign(messageStatement(book.nodeIdOf(env.self), to, body));
    const full: SignedMessage = { type: 'signed', isForAnyone: to === ANYONE, ...proof, body };
    const isKnown = env.now >= this.#introduceUntilMs && roster.isLivePeer(peer);
    // A packet goes without the certificate rather than by stream.
    const room =
      bytesMax === PACKET_BYTES_MAX ? config.packetBytesMax + config.signedBytes : bytesMax;
    if (!isKnown && identityCodec.sizeOf(full) <= room) return full;
    const short = { ...full, certificate: NO_CERTIFICATE };
    if (identityCodec.sizeOf(short) <= bytesMax) return short;
    invariantBroken('a message has no room for its signature');
    return undefined;
  }

  get #signer(): Signer {
    return this.#node.self.signer!;
  }

  #isValid(env: MembershipEnv): boolean {
    const fault = periodFault(this.#signer.grant, env.wallMs);
    if (fault !== undefined) this.#node.refusals.handleRefusal(env, env.self, fault);
    return fault === undefined;
  }

  #writeBody(message: Message): Uint8Array | undefined {
    const proofs: Proof[] = [];
    const proven = this.#format.withProofs(message, ({ proof, staysStored }) => {
      if (proof === undefined) return 'drop';
      if (staysStored && typeof this.#signer.authorOf(proof.certificate) === 'string') {
        return 'skip';
      }
      proofs.push(proof);
      return proof;
    });
    if (proven === undefined) return undefined;
    scratch.clear();
    writeProofs(proofs, scratch);
    this.#format.codec.encode(proven, scratch, this.#node.book);
    return scratch.copy();
  }

  #senderFault(env: MembershipEnv, peer: Peer, message: SignedMessage): IdentityFault | undefined {
    const { book } = this.#node;
    const { body, certificate: attached, isForAnyone, signature } = message;
    const from = book.nodeIdOf(peer);
    const to = isForAnyone ? ANYONE : book.nodeIdOf(env.self);
    let fault: IdentityFault = 'unknown';
    for (const certificate of attached.length > 0 ? [attached] : this.#certificatesOf(peer)) {
      const author = this.#verify(env, messageStatement(from, to, body), {
        certificate,
        signature,
      });
      if (typeof author === 'object') {
        if (attached.length > 0) this.#senders.setNewest(from, author.certificate);
        return undefined;
      }
      fault = author;
    }
    return fault;
  }

  /** Two during a renewal. The proof of an evicted member is that of the evicting one. */
  #certificatesOf(peer: Peer): Set<Uint8Array> {
    const { book, roster } = this.#node;
    const slot = roster.slotOfPeer(peer);
    const info = slot < 0 || roster.status(slot) === 'evicted' ? undefined : roster.info(slot);
    const known = [info?.proof?.certificate, this.#senders.get(book.nodeIdOf(peer))];
    return new Set(known.filter((certificate) => certificate !== undefined));
  }

  #readBody(env: MembershipEnv, from: Peer, body: Uint8Array): Message | undefined {
    const { book, refusals } = this.#node;
    const reader = new ByteReader(body);
    const proofs = readProofs(reader).values();
    const message = this.#format.codec.decode(reader, book);
    if (message === undefined || message.type === 'signed') {
      refusals.reject(env, from, 'malformed');
      return undefined;
    }
    return this.#format.withProofs(message, (statement) => {
      const proof = proofs.next().value;
      const author = proof === undefined ? 'forged' : this.#verify(env, statement, proof);
      if (typeof author === 'object') return { ...proof!, certificate: author.certificate };
      refusals.reject(env, from, author);
      return author === 'role' ? 'skip' : 'drop';
    });
  }

  #verify(env: MembershipEnv, statement: Statement, proof: Proof): Author | IdentityFault {
    const author = this.#signer.verify(statement, proof);
    if (typeof author === 'string') return author;
    if (statement.mayBeOld?.(this.#node.roster)) return author;
    return periodFault(author, env.wallMs) ?? author;
  }
}

const scratch = new ByteWriter();
/** Gossip reaches thousands of members in a third of this time. */
const INTRODUCTION_MS = 30_000;
/** Twice the nodes that can wait for the reply to their join. */
const SENDERS_MAX = 2048;

/** Returns undefined if the message cannot be sent. */
type Seal = (to: Peer, message: Message, bytesMax: number) => SignedMessage | undefined;

/** Environment for one handler that passes each message through `seal`. */
function signingEnv(env: MembershipEnv, seal: Seal): MembershipEnv {
  return {
    self: env.self,
    now: env.now,
    wallMs: env.wallMs,
    random: env.random,
    discardsRecords: env.discardsRecords === true,
    ownsMessages: env.ownsMessages === true,
    send(to, message, carrier) {
      const sealed = seal(to, message, PACKET_BYTES_MAX);
      if (sealed !== undefined) env.send(to, sealed, carrier);
    },
    sendReliably(to, message, token, lane) {
      const sealed = seal(to, message, STREAM_BYTES_MAX);
      if (sealed !== undefined) env.sendReliably(to, sealed, token, lane);
    },
    after: (delayMs, timer, arg) => env.after(delayMs, timer, arg),
    afterSent: (to, lane, timer, arg) => env.afterSent(to, lane, timer, arg),
    watch: (peer) => env.watch?.(peer),
    unwatch: (peer) => env.unwatch?.(peer),
    skip: (timer, arg) => env.skip?.(timer, arg),
    dial: (peer, timer, arg) => env.dial?.(peer, timer, arg),
    keep: (peer) => env.keep(peer),
    forget: (peer) => env.forget(peer),
    save: (record, durable) => env.save(record, durable),
    emit: (event) => env.emit(event),
    stop: (reason) => env.stop(reason),
  };
}
