import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { AppProcess } from '../support/app-process.ts';
import { ownHomeEnv } from '../support/own-home.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { freePorts } from '../systems/live/program-process.ts';
import { describePage } from './samples.ts';

const home = temporaryFolder();
const after = "console.log('members', cluster.members.size);";

/** Processes read the variables of the secret only if they have a seed. */
async function withSeed() {
  return { HEARSAY_ONE_MACHINE: '0', HEARSAY_JOIN: `127.0.0.1:${(await freePorts(1))[0]}` };
}

describePage('docs/guide/security.md', {
  fetchSecret: async (sample) => {
    const env = await withSeed();
    const secret = randomBytes(32).toString('base64');
    const withSecret = (value: string) =>
      sample.start({ before: `const fetchSecret = async () => '${value}';`, after, env });
    await withSecret(secret).line(/^members 1$/);
    await sample
      .start({ code: after, env: { ...env, HEARSAY_SECRET: secret } })
      .line(/^members 2$/);
    expect(await withSecret('password').ended()).toBe(1);
  },
  rotateKeys: async (sample) => {
    const env = await withSeed();
    const old = randomBytes(32).toString('base64');
    const files = ['a', 'b'].map((name) => join(sample.folder, name));
    for (const file of files) writeFileSync(file, old, { mode: 0o600 });
    await sample
      .start({ code: after, env: { ...env, HEARSAY_SECRET_FILE: files[0] } })
      .line(/^members/);
    await sample
      .start({ env: { ...env, HEARSAY_SECRET_FILE: files[1] } })
      .line(/fingerprint \w{8}$/);
    const [first, second] = files.map((file) => readFileSync(file, 'utf8'));
    expect(first).toBe(second);
    expect(first).not.toContain(old);
  },
});

/** Counts its start in the map, so the count shows that the data has passed through all pods. */
const POD = `const cluster = await (await import('hearsay')).joinCluster();
  process.once('SIGTERM', () => cluster.leave().then(() => process.exit()));
  await cluster.map.set('starts', (cluster.map.get('starts') ?? 0) + 1);
  console.log('start', cluster.map.get('starts'), 'at', cluster.self.address);`;

function startPod(secrets: string, seed: string, isFirst = false): AppProcess {
  // Fixed secrets, because two random ones can have the same id.
  const fill = (name: string) => Buffer.alloc(32, name).toString('base64');
  const env = {
    ...ownHomeEnv(home),
    HEARSAY_JOIN: seed,
    HEARSAY_CLUSTER: 'web',
    HEARSAY_BIND: isFirst ? seed : '127.0.0.1:0',
    HEARSAY_SECRET: secrets.replaceAll(/\$\w+/g, fill),
  };
  const pod = new AppProcess(['--input-type=module', '-e', POD], { env });
  onTestFinished(async () => pod.kill());
  return pod;
}

test('three deploys rotate the secret, which one deploy cannot', async () => {
  const page = readFileSync('docs/recipes/rotate-secret.md', 'utf8');
  const steps = page.match(/(?<=^deploy ").*(?="$)/gm)!;
  expect(steps).toHaveLength(3);
  let previous: AppProcess | undefined;
  let { HEARSAY_JOIN: seed } = await withSeed();
  for (const [i, secrets] of ['$OLD', ...steps].entries()) {
    const pod = startPod(secrets, seed, i === 0);
    const [, count, address] = await pod.line(/^start (\d+) at (.*)/);
    expect(Number(count)).toBe(i + 1);
    await previous?.kill('SIGTERM');
    [previous, seed] = [pod, address!];
    if (i === 0) await expectRefused(startPod('$NEW', seed));
  }
  await expectRefused(startPod('$OLD', seed));
});

async function expectRefused(pod: AppProcess): Promise<void> {
  const [outcome] = await pod.line(/WRONG_KEY|^start .*/);
  expect(outcome).toBe('WRONG_KEY');
}
