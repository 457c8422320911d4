/** Conformance tests for the option `referee`. They need no particular test runner. */
import type { Referee, RefereeAnswer, RefereeRecord } from '../../cluster/options/referee.ts';
import { checkFunction, checkOptionNames, isObject } from '../../core/arguments.ts';
import { HearsayError } from '../../core/index.ts';
import { mix32 } from '../../core/random.ts';
import { createAbortController } from '../../membership/api/node-handle.ts';

/** Options for {@link refereeTests}. */
export interface RefereeTestOptions {
  /** Returns a new client, as if from a separate process. All clients must use the same store. */
  readonly connect: () => Referee | PromiseLike<Referee>;
  /**
   * Returns the time in ms since 1970, so pass `Date.now`. Used to check `wallMs` and to generate
   * unique cluster names for each run.
   */
  readonly now: () => number;
  /** Deletes a cluster's record, as an operator might. Setting it adds the deletion tests. */
  readonly remove?: ((cluster: string) => unknown) | undefined;
}

/** One test from {@link refereeTests}, for any test runner. */
export interface RefereeTest {
  /** Title of the test. */
  readonly name: string;
  /** Rejects with REFEREE_FAILED if the referee fails the test, or with the referee's own error. */
  readonly run: () => Promise<void>;
}

/**
 * Returns conformance tests for everything a {@link Referee} guarantees. Each run uses fresh
 * clusters, so tests can run concurrently. The clusters' names start with `conformance-`, and their
 * records stay in the store.
 *
 * @example
 * const tests = refereeTests({ connect: () => myReferee(url), now: Date.now });
 * for (const { name, run } of tests) test(name, run);
 *
 * @throws UsageError BAD_OPTION
 */
export function refereeTests(options: RefereeTestOptions): RefereeTest[] {
  checkOptionNames('refereeTests', options, ['connect', 'now', 'remove']);
  const { connect, now, remove } = options;
  checkFunction('refereeTests: connect', connect);
  checkFunction('refereeTests: now', now);
  if (remove !== undefined) checkFunction('refereeTests: remove', remove);
  return Object.entries({ ...CHECKS, ...(remove && DELETION_CHECKS) }).map(([name, check]) => ({
    name,
    async run() {
      const cluster = `conformance-${Math.floor(now()).toString(36)}-${++runs}`;
      await check({
        now,
        connect: async (suffix = '') => new Client(await connect(), cluster + suffix),
        remove: async () => void (await remove?.(cluster)),
      });
    },
  }));
}

interface Store {
  readonly now: () => number;
  /** @param suffix is added to the name of the cluster */
  readonly connect: (suffix?: string) => Promise<Client>;
  readonly remove: () => Promise<void>;
}

type Check = (store: Store) => Promise<void>;

const CHECKS: Readonly<Record<string, Check>> = {
  async 'starts with no record'({ connect }) {
    await (await connect()).expect(undefined, 'before any write');
  },

  async 'makes each write visible to all clients'({ connect }) {
    const [a, b] = [await connect(), await connect()];
    let record: RefereeRecord | undefined;
    for (const writer of [a, a, b, a, b, b]) {
      record = await writer.write(record);
      for (const reader of [b, a]) await reader.expect(record, 'after a confirmed write');
    }
  },

  async 'lets exactly one concurrent client create the record'({ connect }) {
    for (let round = 0; round < ROUNDS; round++) {
      await race(await connectMany(async () => connect(`-${round}`)), undefined);
    }
  },

  async 'lets exactly one concurrent client replace a version'({ connect }) {
    const clients = await connectMany(connect);
    let record = await clients[0]!.write(undefined);
    for (let round = 0; round < ROUNDS; round++) record = await race(clients, record);
  },

  async 'refuses to create a record that already exists'({ connect }) {
    const record = await (await connect()).write(undefined);
    await (await connect()).expectRefusal(undefined, record);
  },

  async 'refuses outdated versions'({ connect }) {
    const [a, b] = [await connect(), await connect()];
    const first = await a.write(undefined);
    const second = await b.write(first);
    await a.expectRefusal(first, second);
    const third = await a.write(second);
    for (const outdated of [first, second]) await b.expectRefusal(outdated, third);
  },

  async 'gives each write a new version'({ connect }) {
    await writeMany([await connect(), await connect()], new Set());
  },

  async 'isolates clusters from each other'({ connect }) {
    const records = new Map<Client, RefereeRecord>();
    for (const suffix of SIMILAR_SUFFIXES) {
      const client = await connect(suffix);
      await client.expect(undefined, 'after writes to other clusters');
      records.set(client, await client.write(await client.write(undefined)));
    }
    for (const [client, record] of records) {
      await client.expect(record, 'after writes to other clusters');
    }
  },

  async 'stores text unchanged'({ connect }) {
    await keepTexts(connect, ODD_TEXTS);
  },

  async 'stores 250 kB of text'({ connect }) {
    const letters = Array.from({ length: LARGE_BYTES }, (_, i) => (mix32(i) >>> 0) % 36);
    // Random letters resist compression, and escapes make the quotes longer.
    const large = [letters.map((n) => n.toString(36)).join(''), '"'.repeat(LARGE_BYTES / 2)];
    await keepTexts(
      connect,
      large.map((text) => JSON.stringify(text)),
    );
  },

  async 'reports the time in ms since 1970, if it has a clock'({ connect, now }) {
    const client = await connect();
    const missing = await client.read();
    const created = await client.replace(undefined, newText());
    const refused = await client.replace(undefined, newText());
    for (const { wallMs } of [missing, created, refused, await client.read()]) {
      if (wallMs === undefined) continue;
      const isClose = typeof wallMs === 'number' && Math.abs(wallMs - now()) < CLOCK_ERROR_MS;
      demand(isClose, `returned wallMs ${wallMs} (${typeof wallMs}) when the time was ${now()}`);
    }
  },
};

const DELETION_CHECKS: Readonly<Record<string, Check>> = {
  async 'refuses the version of a deleted record'({ connect, remove }) {
    const [a, b] = [await connect(), await connect()];
    const deleted = await a.write(undefined);
    await remove();
    await a.expect(undefined, 'after a deletion');
    await a.expectRefusal(deleted, undefined);
    await a.expectRefusal(deleted, await b.write(undefined));
  },

  async 'never reuses a version after a deletion'({ connect, remove }) {
    const versions = new Set<string>();
    for (let round = 0; round < 3; round++) {
      await writeMany([await connect()], versions);
      await remove();
    }
  },
};

async function connectMany(connect: () => Promise<Client>): Promise<Client[]> {
  const clients = await Promise.all(Array.from({ length: RIVALS }, async () => connect()));
  // A first call may open a connection, which would spread the calls of a race.
  await Promise.all(clients.map(async (client) => client.read()));
  return clients;
}

/** Lets all clients replace `old` at once. Returns the record of the winner. */
async function race(clients: Client[], old: RefereeRecord | undefined): Promise<RefereeRecord> {
  const answers = await Promise.all(clients.map(async (each) => each.replace(old, newText())));
  const won = answers.flatMap(({ record }) => record ?? []);
  demand(
    won.length === 1,
    `confirmed ${won.length} of ${clients.length} writes to the same version`,
  );
  for (const client of clients) await client.expect(won[0], 'after concurrent writes');
  return won[0]!;
}

async function writeMany(clients: Client[], versions: Set<string>): Promise<void> {
  let record: RefereeRecord | undefined;
  for (let i = 0; i < ROUNDS; i++) {
    record = await clients[i % clients.length]!.write(record);
    demand(
      !versions.has(record.version),
      `used version ${record.version} for two different writes`,
    );
    versions.add(record.version);
  }
}

/** @param values JSON */
async function keepTexts(connect: Store['connect'], values: readonly string[]): Promise<void> {
  const [writer, reader] = [await connect(), await connect()];
  let record: RefereeRecord | undefined;
  for (const value of values) {
    record = await writer.write(record, newText(value));
    await reader.expect(record, 'after a confirmed write');
  }
}

/** Calls one referee for one cluster, and checks the form of the answers. */
class Client {
  readonly #referee: Referee;
  readonly #cluster: string;

  constructor(referee: Referee, cluster: string) {
    this.#referee = referee;
    this.#cluster = cluster;
  }

  async read(): Promise<RefereeAnswer> {
    const { signal } = createAbortController();
    return checked(await this.#referee.read({ cluster: this.#cluster, signal }));
  }

  async replace(old: RefereeRecord | undefined, text: string): Promise<RefereeAnswer> {
    const { signal } = createAbortController();
    const request = { cluster: this.#cluster, signal, version: old?.version, text };
    const answer = checked(await this.#referee.replace(request));
    const given = answer.record?.text ?? text;
    demand(given === text, `answered a write of ${shown(text)} with ${shown(given)}`);
    return answer;
  }

  async write(old: RefereeRecord | undefined, text = newText()): Promise<RefereeRecord> {
    const { record } = await this.replace(old, text);
    demand(record !== undefined, `refused to replace ${described(old)}, which is the latest`);
    return record;
  }

  async expect(expected: RefereeRecord | undefined, when: string): Promise<void> {
    const { record } = await this.read();
    const isEqual = record?.text === expected?.text && record?.version === expected?.version;
    demand(isEqual, `read ${described(record)} instead of ${described(expected)} ${when}`);
  }

  async expectRefusal(
    old: RefereeRecord | undefined,
    current: RefereeRecord | undefined,
  ): Promise<void> {
    const { record } = await this.replace(old, newText());
    demand(record === undefined, `replaced ${described(old)}, but had ${described(current)}`);
    await this.expect(current, 'after a refused write');
  }
}

function checked(answer: RefereeAnswer): RefereeAnswer {
  demand(isObject(answer), 'returned a non-object');
  const { record } = answer;
  const isRecord = typeof record?.text === 'string' && typeof record.version === 'string';
  demand(
    isRecord || record === undefined,
    'returned a record whose text or version is not a string',
  );
  return answer;
}

function demand(isKept: boolean, what: string): asserts isKept {
  if (!isKept) throw new HearsayError('REFEREE_FAILED', `the referee ${what}`);
}

function described(record: RefereeRecord | undefined): string {
  return record ? `version ${record.version} with ${shown(record.text)}` : 'a missing record';
}

function shown(text: string): string {
  return text.length > 100 ? `${text.slice(0, 60)}… (${text.length} characters)` : text;
}

/** Returns JSON that was never written before. */
function newText(value = 'null'): string {
  return `{"write":${++texts},"value":${value}}`;
}

let runs = 0;
let texts = 0;

/** Clients in a race, and races in a test. A missing comparison rarely survives that many. */
const RIVALS = 6;
const ROUNDS = 10;
/** Leaves room for the rest of a text of 250 kB. */
const LARGE_BYTES = 249_900;
/** Less than the smallest difference of two time zones. */
const CLOCK_ERROR_MS = 600_000;
/** Names that a store confuses if it folds case, replaces signs or matches patterns. */
const SIMILAR_SUFFIXES = ['-a-b', '-A-b', '-a_b', '-a.b', '-a/b', '-a%', '-ä', '-a', ''];
/** JSON that changes in a store which parses, escapes or normalizes it. */
const ODD_TEXTS = [
  '"é e\u0301 锁 🔒 \u2028 \uFEFF"',
  JSON.stringify(`'single' "double" \`back\` $1 ? %s %41 & < ; --`),
  JSON.stringify('\\ \\\\ \\n \\x41 \n \t \0 \uD800'),
  '{ "b": 1.0,  "a": [12345678901234567890, 1e3, "\\u0041\\/"] }',
];
