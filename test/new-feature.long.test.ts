/** Adds a feature to a copy of the sources, with one folder and three edits, and uses it. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from './support/ensure-built.ts';
import { temporaryFolder } from './support/temporary-folder.ts';

/** `src/features/knock/`: a member counts the knocks of others, and saves the count. */
const FOLDER = {
  'protocol.ts': `
    import type { LogRecord, Peer } from '../../core/index.ts';
    import type { MembershipEnv } from '../../membership/contract/env.ts';
    import type { FeatureView } from '../../membership/list/feature-view.ts';
    import type { Feature } from '../kit/feature.ts';

    export type KnockMessage = { readonly type: 'knock' | 'knock-reply'; readonly count: number };
    type KnockEnv = MembershipEnv<KnockMessage, { type: 'knock-ended'; count: number }>;
    export const Timer = { Timeout: 200 };
    export const RECORD = 200;

    export class KnockFeature implements Feature {
      #view: FeatureView;
      #count = 0;
      constructor(view: FeatureView) { this.#view = view; }
      knock(env: KnockEnv, name: string): void {
        const info = this.#view.roster.info(this.#view.roster.slot(name));
        if (info === undefined) env.after(100, Timer.Timeout);
        else env.send(info.peer, { type: 'knock', count: 0 });
      }
      handleMessage(env: KnockEnv, from: Peer, { type, count }: KnockMessage): void {
        if (type === 'knock-reply') return env.emit({ type: 'knock-ended', count });
        env.save(Uint8Array.of(RECORD, ++this.#count), true);
        env.send(from, { type: 'knock-reply', count: this.#count });
      }
      handleTimer(env: KnockEnv): void { env.emit({ type: 'knock-ended', count: 0 }); }
      restore(_env: KnockEnv, records: readonly LogRecord[]): void {
        this.#count = (records.at(-1) as Uint8Array)[1]!;
      }
      snapshot(): LogRecord[] { return [Uint8Array.of(RECORD, this.#count)]; }
    }`,
  'index.ts': `
    import { extendedCodec } from '../../membership/wire/feature-codec.ts';
    import type { FeatureDescriptor } from '../kit/feature.ts';
    import { KnockFeature, RECORD, Timer, type KnockMessage } from './protocol.ts';

    const codec = extendedCodec<KnockMessage>({
      numbers: { knock: 150, 'knock-reply': 151 },
      write: ({ count }, to) => to.u8(count),
      read: (type, from) => ({ type, count: from.u8() }),
    });
    export const knockFeature: FeatureDescriptor<KnockFeature> = {
      codecs: [codec], timers: Timer, records: [RECORD], create: (view) => new KnockFeature(view),
    };`,
  'api.ts': `
    import type { FeatureHandle } from '../kit/feature-handle.ts';
    import type { KnockFeature } from './protocol.ts';

    export type Knocks = number;
    export function knock(handle: FeatureHandle<KnockFeature>, name: string): Promise<Knocks> {
      return new Promise((resolve) => {
        const stop = handle.events.on('knock-ended', ({ count }) => (stop(), resolve(count)));
        handle.command('knock', (feature, env) => feature.knock(env, name));
      });
    }`,
};

const EDITS: Record<string, (text: string) => string> = {
  'cluster/protocol/features.ts': (text) =>
    `import { knockFeature } from '../../features/knock/index.ts';
    ${text.replace('FEATURES = [', '$&knockFeature, ')}`,
  'cluster/cluster.ts': (text) =>
    `${text.replace(
      '  get self()',
      `knock(name: string) {
        return knock(new FeatureHandle(this.#node, knockFeature), name);
      }\n$&`,
    )}
    import { FeatureHandle } from '../features/kit/feature-handle.ts';
    import { knock } from '../features/knock/api.ts';
    import { knockFeature } from '../features/knock/index.ts';`,
  'entries/hearsay.ts': (text) => `${text}export type { Knocks } from '../features/knock/api.ts';`,
};

const PROGRAM = `
  import { joinCluster } from './dist/entries/hearsay.js';
  const a = await joinCluster({ name: 'a', bind: '127.0.0.1:0' });
  const options = { name: 'b', bind: '127.0.0.1:0', seeds: [a.self.address], dataDir: 'data' };
  const counts = [await a.knock('nobody')];
  for (const _instance of [1, 2]) {
    const b = await joinCluster(options);
    while (a.members.get('b')?.nodeId !== b.self.nodeId) await a.knock('nobody');
    counts.push(await a.knock('b'), await a.knock('b'));
    await b.leave();
  }
  await a.leave();
  console.log(JSON.stringify(counts));`;

const copy = temporaryFolder();
const node = (...args: string[]) =>
  spawnSync(process.execPath, args, { cwd: copy, encoding: 'utf8', timeout: 150_000 });
// Each further thread would check the shared types again.
const compile = () =>
  node('node_modules/typescript/bin/tsc', '-b', 'src', '--singleThreaded').stdout;
const run = () => node('--input-type=module', '-e', PROGRAM);

test('a feature with messages, a timer and a record needs one folder and three edits', () => {
  for (const name of ['src', 'package.json', 'tsconfig.base.json']) {
    cpSync(join(root, name), join(copy, name), { recursive: true });
  }
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
  const folder = join(copy, 'src/features/knock');
  mkdirSync(folder);
  for (const [name, text] of Object.entries(FOLDER)) writeFileSync(join(folder, name), text);
  for (const [name, edit] of Object.entries(EDITS)) {
    const path = join(copy, 'src', name);
    writeFileSync(path, edit(readFileSync(path, 'utf8')));
  }
  expect(compile()).toBe('');
  expect(run()).toMatchObject({ stdout: '[0,1,2,3,4]\n', stderr: '' });

  // A number that another part owns stops the import.
  for (const [name, own, taken, message] of [
    ['index.js', 'knock: 150', 'knock: 37', 'message vote-request'],
    ['protocol.js', 'Timeout: 200', 'Timeout: 0', 'timer 0'],
    ['protocol.js', 'RECORD = 200', 'RECORD = 32', 'record 32'],
  ] as const) {
    const path = join(copy, 'dist/features/knock', name);
    const text = readFileSync(path, 'utf8');
    writeFileSync(path, text.replace(own, taken));
    expect(run().stderr).toMatch(new RegExp(`InvariantError: .*${message} is taken`));
    writeFileSync(path, text);
  }
});
