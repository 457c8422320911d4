import { expect, test } from 'vitest';
import { hearsay } from '../../../../test/support/sim-command.ts';

/** The sentences between the question and the first empty line. */
async function headline(command: string): Promise<string> {
  const { out } = await hearsay('sim', ...command.split(' '));
  return out.split('\n\n')[0]!.split('\n').slice(1).join(' ');
}

test('each varied setting gets its own answer, and ties are named', async () => {
  const answers = (await headline('sync --facts 300 --differences 0,10')).split('With ').slice(1);
  expect(answers).toEqual([
    expect.stringMatching(/^0 differences, .* is checksum or rateless at /),
    expect.stringMatching(/^10 differences, .* is rateless at /),
  ]);
});

test('of many settings, only the first and the last are answered', async () => {
  const text = await headline('sync --facts 100 --differences 2,3,4,5');
  expect(text.match(/With \d differences/g)).toEqual(['With 2 differences', 'With 5 differences']);
});

test('a mode with unfinished runs is not ranked', async () => {
  const text = await headline('exchange --nodes 20 --loss 85% --runs 1');
  expect(text).toMatch(/rounds with push \(.*Some runs of pull and push-pull didn't finish/);
});

test('push-sum is judged by its last round', async () => {
  const text = await headline('aggregate --nodes 10,20 --rounds 30 --runs 2');
  expect(text.match(/With \d+ nodes, the error after round 30 is [\d.]+ % with 0 %/g)).toHaveLength(
    2,
  );
});

test('zones on and off are compared, and one alone gets the general headline', async () => {
  expect(await headline('zones --nodes 10 --runs 1')).toMatch(/^Zones cut .* by \d+ %/);
  expect(await headline('zones --nodes 4 --zones on --runs 1')).toMatch(/^The traffic .* is \d+/);
});

test('a missing majority is explained, although a larger cluster keeps its own', async () => {
  const text = await headline('redis --nodes 6,12 --failed-masters 2 --timeout 1s --runs 1');
  expect(text).toMatch(/With 6 nodes, .* lack a majority.* With 12 nodes, .* if 2 masters fail/);
});

test('a measure that the user picks answers the same question', async () => {
  expect(await headline('load --nodes 4,8 --runs 1 --measure messagesPerNodePerSecond')).toMatch(
    /^From 4 to 8 nodes, a node's messages per second go from 2\.\d to 2\.\d \(hearsay\)/,
  );
  expect(await headline('quorum --nodes 3 --runs 1 --measure delayMs')).toMatch(
    /^During the partition, "latency, ms" is \d+ for a map write .* majority side/,
  );
});

test('one cluster size is answered with a time, and failed nodes are left out', async () => {
  expect(await headline('converge --design hearsay --nodes 8 --runs 1')).toMatch(
    /^All 8 nodes know each other after [\d.]+ m?s \(\d+ rounds?\)\.$/,
  );
  expect(await headline('converge --nodes 20 --failed 20% --runs 2')).toMatch(
    /^On average, all live nodes .* push and .* push-pull\.$/,
  );
});

test('each answer starts with the setting that it is for', async () => {
  expect(await headline('quorum --cut-off 1,2 --runs 1')).toMatch(
    /^With 1 cut-off node, the minority .* With 2 cut-off nodes, the minority /,
  );
});

test('a run that is cut short says what is still unknown', async () => {
  expect(await headline('detect --nodes 5 --until 1s')).toMatch(
    /^The time until all nodes declare a failed node dead is unknown, because no run finished/,
  );
  expect(await headline('burst --nodes 9 --change outage --limit 2s')).toBe(
    'After 3 of 9 members lost power, agreement was not reached within 2.00 s with hearsay.',
  );
});

test('a burst says what changed, and compares the designs', async () => {
  expect(await headline('burst --nodes 9 --change outage --design hearsay,serf')).toMatch(
    /^After 3 of 9 members lost power, agreement took .* with hearsay and .* with Serf\.$/,
  );
});

test('Chinese sentences have no space between them', async () => {
  const { out } = await hearsay(...'sim zones --nodes 4,6 --runs 1 --lang zh'.split(' '));
  expect(out).toMatch(/字节。节点/);
  expect(out).not.toContain('。 ');
});

test('fabric accounts for every peer: push, pull, and those that miss the block', async () => {
  expect(await headline('fabric --nodes 20 --fanout 2 --loss 0,99% --runs 1')).toMatch(
    /^With 0 % loss, push reaches [\d.]+ % .* pull the block\. With 99 % .*; 100.0 % miss it\./,
  );
});

test('two answers out of many differ only in what the user varied', async () => {
  expect(await headline('fabric --nodes 20 --loss 0,20% --runs 1')).toMatch(
    /^With 0 % loss, fanout 2, .* With 20 % loss, fanout 2, /,
  );
});

test('a large table answers for each setting that the user varied', async () => {
  const text = await headline('sync --facts 100,200 --differences 2,3');
  expect(text.match(/With \d+ facts, \d differences/g)).toEqual([
    'With 100 facts, 2 differences',
    'With 200 facts, 2 differences',
    'With 100 facts, 3 differences',
  ]);
});

test('a range compares what the user varied, not the two default modes', async () => {
  const text = await headline('converge --nodes 10,20,40 --fanout 1..3 --runs 5');
  expect(text).toMatch(/^With mode push.* ranges from .*\((fanout \d|\d+ nodes)\)\. The gap/);
});

test.for([
  ['load --nodes 4,8', "Does a node's load grow with the cluster?"],
  ['load --nodes 4', 'How does the traffic per node in bytes/s depend on the design?'],
  ['load --nodes 4 --design serf', 'What is the traffic per node in bytes/s in this simulation?'],
  ['detect --nodes 4 --crash 0', 'How often is a healthy node suspected?'],
  ['converge --nodes 4 --max-rounds 1', 'How fast do the nodes discover each other?'],
  [
    'converge --nodes 4,8 --mode push --measure bytesPerNode',
    'How does the number of bytes per node depend on the number of nodes?',
  ],
])('`%s` asks the question that its headline answers', async ([command, question]) => {
  const { out } = await hearsay('sim', ...`${command} --runs 1`.split(' '));
  expect(out.split('\n')[0]).toBe(question);
});

test("detect says that Akka's removal time isn't when it stops using a node", async () => {
  const outOf = async (design: string) =>
    (await hearsay(...`sim detect --nodes 4 --design ${design}`.split(' '))).out;
  expect(await outOf('serf,akka')).toContain('once it is unreachable');
  expect(await outOf('serf')).not.toContain('Akka');
});

test('load says if a change could be noise', async () => {
  expect(await headline('load --design serf,heartbeat --nodes 10,12 --loss 10%')).toMatch(
    /\(Heartbeat\)\. With Serf, any change could be noise\.$/,
  );
});

test('a burst gives the range of runs that vary widely, and says what it leaves out', async () => {
  expect(await headline('burst --design hearsay,serf --nodes 40 --loss 1% --runs 2')).toMatch(
    /with hearsay and [\d.]+ s with Serf \(runs: [\d.]+ s to [\d.]+ s\);.* slowest change with/,
  );
});
