import { setTimeout as sleep } from 'node:timers/promises';
import { checkFunction, checkOptionNames, checkTimeout } from '../../core/arguments.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Member } from '../../membership/api/member.ts';
import { ROTATION_STEPS } from '../../cluster/key-rotation.ts';
import type {
  RotatedKeys,
  RotateKeysOptions,
  RotationProgress,
} from '../../cluster/key-rotation.ts';
import { HearsayError, UsageError, type NodeId } from '../../core/index.ts';
import { drawSecretBeside, parseSecret } from '../net/secret.ts';
import { liveClusterOf } from '../live-cluster.ts';
import { listedNames } from '../../core/listed-names.ts';
import { KeyExchange } from './key-exchange.ts';
import { BUSY, replySchema, ROTATION_MESSAGE, CANNOT_SAVE, LEASE_MS } from './messages.ts';
import type { Confirmation, RotationRequest } from './messages.ts';

/**
 * Rotates the encryption key on all members. If it rejects, the cluster keeps working and you can
 * safely retry.
 *
 * @throws HearsayError MEMBER_UNREACHABLE or HANDLER_FAILED, naming the members that did not
 * confirm
 * @throws HearsayError BAD_OPTION, BAD_SECRET, BAD_KEY, NOT_PERMITTED or NOT_RUNNING
 */
export async function rotateKeys(
  cluster: Cluster,
  options: RotateKeysOptions = {},
): Promise<RotatedKeys> {
  const { credentials } = liveClusterOf('rotateKeys', cluster);
  checkOptionNames('rotateKeys', options, ['secret', 'force', 'timeoutMs', 'onProgress']);
  if (options.timeoutMs !== undefined) checkTimeout('rotateKeys', options.timeoutMs);
  if (options.onProgress !== undefined) checkFunction('onProgress', options.onProgress);
  const { secret } = options;
  if (secret !== undefined) parseSecret(typeof secret === 'string' ? secret : '');
  if (credentials.grant?.role.evict === false) {
    const text = "this node's role may not rotate keys: use a node with the evict permission";
    throw new UsageError('NOT_PERMITTED', text);
  }
  if (leaders.has(cluster)) {
    throw stoppedError('prepare', new Map([[cluster.name, BUSY]]));
  }
  const rotation = new Rotation(cluster, options);
  leaders.add(cluster);
  try {
    return await rotation.run();
  } catch (error) {
    await rotation.cancel();
    throw error;
  } finally {
    leaders.delete(cluster);
  }
}

const leaders = new WeakSet<Cluster>();

type Step = RotationProgress['step'];

class Rotation {
  readonly #cluster: Cluster;
  readonly #options: RotateKeysOptions;
  readonly #exchange = new KeyExchange();
  /** Last confirmation of each instance. A restarted member begins again. */
  readonly #confirmed = new Map<NodeId, Confirmation & { name: string; step: Step }>();
  readonly #failures = new Map<string, string>();
  readonly #inUse = new Set<string>();
  #secret = '';

  constructor(cluster: Cluster, options: RotateKeysOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  async run(): Promise<RotatedKeys> {
    const { members, name: self } = this.#cluster;
    // Two leaders ask the same member first, so only one of them stops.
    const [first] = [...members].map(({ name }) => name).sort();
    await this.#advance('prepare', ({ name }) => name === first);
    await this.#complete('prepare');
    this.#secret = this.#chooseSecret();
    await this.#complete('install');
    // This node changes last, so that it still reaches a member that has just joined.
    await this.#settle(({ name }) => name !== self);
    await this.#settle(() => true);
    await this.#complete('use');
    await this.#complete('remove');
    return this.#result();
  }

  /** Lets another node lead at once. Does not wait for members that have not answered. */
  async cancel(): Promise<void> {
    const request = { rotation: this.#exchange.publicKey, step: 'cancel' } as const;
    const prepared = [...this.#confirmed.values()].map(({ name }) => name);
    await forEachLimited(new Set([...prepared, ...this.#failures.keys()]), async (name) => {
      const sent = this.#send(name, request).catch(() => {});
      if (this.#failures.get(name) !== NO_ANSWER) await sent;
    });
  }

  async #complete(step: Step): Promise<void> {
    await this.#advance(step, () => true);
    if (this.#failures.size > 0) throw stoppedError(step, this.#failures);
    this.#options.onProgress?.({ step, members: this.#cluster.members.size });
  }

  /** Runs `use`, then waits for packets under the old key and for news of joined members. */
  async #settle(isIncluded: (member: Member) => boolean): Promise<void> {
    for (let waitedMs = 0; waitedMs < SETTLE_MS; waitedMs += POLL_MS) {
      await this.#advance('use', isIncluded);
      await sleep(POLL_MS);
    }
  }

  /** Brings members to this step, also those that join meanwhile. */
  async #advance(step: Step, isIncluded: (member: Member) => boolean): Promise<void> {
    for (;;) {
      if (this.#cluster.phase !== 'running') {
        throw new HearsayError('NOT_RUNNING', 'this node is not running: rotate from another one');
      }
      if (this.#options.force !== true) {
        for (const name of this.#failedMembers()) this.#failures.set(name, HAS_FAILED);
      }
      if (this.#mustStop(step)) throw stoppedError(step, this.#failures);
      const behind = [...this.#cluster.members]
        .filter((member) => isIncluded(member) && !this.#failures.has(member.name))
        .filter((member) => this.#missingSteps(member, step).length > 0);
      if (behind.length === 0) return;
      await forEachLimited(behind, async (member) => {
        if (!this.#mustStop(step)) await this.#runSteps(member, step);
      });
    }
  }

  /** `prepare` changes nothing, so it goes on to name more members that are not ready. */
  #mustStop(step: Step): boolean {
    if (step !== 'prepare') return this.#failures.size > 0;
    const reasons = [...this.#failures.values()];
    return reasons.length >= MEMBERS_AT_ONCE || reasons.some((reason) => reason.startsWith(BUSY));
  }

  #missingSteps({ nodeId }: Member, last: Step): Step[] {
    const done = ROTATION_STEPS.findIndex((step) => step === this.#confirmed.get(nodeId)?.step);
    return ROTATION_STEPS.slice(done + 1, ROTATION_STEPS.indexOf(last) + 1);
  }

  async #runSteps(member: Member, last: Step): Promise<void> {
    const { name, nodeId } = member;
    try {
      for (const step of this.#missingSteps(member, last)) {
        const reply = replySchema.parse(await this.#send(name, this.#request(step, nodeId)));
        if ('refused' in reply) {
          this.#failures.set(name, reply.refused);
          return;
        }
        this.#confirmed.set(nodeId, { ...reply, name, step });
        this.#inUse.add(reply.keys[0]!.fingerprint);
      }
    } catch (error) {
      // A leaving member needs the old key until it has left, so `#advance` asks it again.
      if (error instanceof HearsayError && error.code === 'MEMBER_LEAVING') return sleep(POLL_MS);
      const now = this.#cluster.members.get(name);
      if (now?.nodeId !== nodeId || now.status === 'left' || now.status === 'evicted') return;
      this.#failures.set(name, error instanceof HearsayError ? NO_ANSWER : 'invalid answer');
    }
  }

  #request(step: Step, to: NodeId): RotationRequest {
    const rotation = this.#exchange.publicKey;
    if (step === 'prepare') return { rotation, step, mustSave: this.#options.secret === undefined };
    if (step !== 'install') return { rotation, step };
    const wrapped = this.#exchange.wrap(this.#secret, this.#confirmed.get(to)!.publicKey);
    return { rotation, step, wrapped, inUse: [...this.#inUse] };
  }

  async #send(to: string, request: RotationRequest): Promise<unknown> {
    const { timeoutMs } = this.#options;
    return this.#cluster.send(to, ROTATION_MESSAGE, request, { timeoutMs });
  }

  /** Returns a key with a one-byte id that no other key of any member has. */
  #chooseSecret(): string {
    const known = [...this.#confirmed.values()].flatMap(({ keys }) => keys);
    const { secret = drawSecretBeside(known) } = this.#options;
    const { id, fingerprint } = parseSecret(secret);
    if (!known.some((key) => key.id === id && key.fingerprint !== fingerprint)) return secret;
    throw new UsageError(
      'BAD_KEY',
      'the new key has the same id as an old key: generate a new key',
    );
  }

  #failedMembers(): string[] {
    return this.#cluster.members
      .all()
      .flatMap(({ name, status }) => (status === 'dead' ? name : []));
  }

  #result(): RotatedKeys {
    const all = [...this.#confirmed.values()];
    const done = new Map(all.filter(({ step }) => step === 'remove').map((one) => [one.name, one]));
    const known = new Set([...all.map(({ name }) => name), ...this.#failedMembers()]);
    return {
      fingerprint: parseSecret(this.#secret).fingerprint,
      members: done.size,
      unsaved: [...done.values()].flatMap(({ isSaved, name }) => (isSaved ? [] : name)).sort(),
      excluded: [...known].filter((name) => !done.has(name)).sort(),
    };
  }
}

async function forEachLimited<T>(
  items: Iterable<T>,
  run: (item: T) => Promise<void>,
): Promise<void> {
  const queue = [...items].values();
  const work = async (): Promise<void> => {
    for (const item of queue) await run(item);
  };
  await Promise.all(Array.from({ length: MEMBERS_AT_ONCE }, work));
}

/** Each needs a connection, and a node may have only 512. */
const MEMBERS_AT_ONCE = 64;
/** Longer than a packet travels, and several rounds of gossip. */
const SETTLE_MS = 1000;
/** Shorter than a probe, so that a new member gets the key before it is suspected. */
const POLL_MS = 50;

const NO_ANSWER = 'no answer';
const HAS_FAILED = 'failed, and would be locked out';

const ADVICE: ReadonlyMap<string, string> = new Map([
  [NO_ANSWER, 'resume, upgrade or evict those members, or renew their certificates'],
  [HAS_FAILED, 'restart or evict those members, renew their certificates, or set `force`'],
  [BUSY, `wait for that rotation to finish (or for ${LEASE_MS / 1000} s if it has stopped)`],
  [CANNOT_SAVE, 'give those members a writable secret file, or supply the new key yourself'],
]);

/** @param failures reasons by member */
function stoppedError(
  step: RotationProgress['step'],
  failures: ReadonlyMap<string, string>,
): HearsayError {
  const reasons = [...new Set(failures.values())];
  const groups = reasons.map((reason) => {
    const names = [...failures.keys()].filter((name) => failures.get(name) === reason);
    return `${listedNames(names.sort())}: ${reason}`;
  });
  const where = step === 'prepare' ? 'before changing anything' : `at step "${step}"`;
  const advice = [...ADVICE]
    .filter(([start]) => reasons.some((reason) => reason.startsWith(start)))
    .map(([, text]) => text)
    .concat('rotate again');
  const isUnreachable = reasons.includes(NO_ANSWER) || reasons.includes(HAS_FAILED);
  return new HearsayError(
    isUnreachable ? 'MEMBER_UNREACHABLE' : 'HANDLER_FAILED',
    `the rotation stopped ${where} (${groups.join('; ')}): ${advice.join(', then ')}`,
  );
}
