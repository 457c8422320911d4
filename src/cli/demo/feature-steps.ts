/** The steps of the demo that use the cluster: a lock, a value, a cache and a service. */
import type { DemoCluster, DemoNode } from './demo-cluster.ts';
import type { ApplicationFacts } from './demo-messages.ts';
import type { DemoTexts } from './english.ts';
import type { StepWaiter } from './step-waiter.ts';

/** Times are in ms. A field is null if its step did not happen. */
export interface FeatureResult {
  /** From the write until all nodes had the value. */
  spreadMs: number | null;
  /** Calls of the loader, while several nodes read one key of the cache. */
  cacheLoads: number | null;
  /** From the failure of a server until no node listed it. */
  unlistedMs: number | null;
}

export interface FeatureStage {
  readonly cluster: DemoCluster;
  readonly result: FeatureResult;
  readonly texts: DemoTexts;
  readonly steps: StepWaiter;
  /** Shows what comes next, and gives viewers time to read. */
  announce(next: string): Promise<void>;
  conclude(text: string): void;
}

/** Leaves the lock with `holder`. A step is skipped if a person kills the process that it needs. */
export async function showFeatures(stage: FeatureStage, holder: DemoNode): Promise<void> {
  const { cluster, steps, texts } = stage;
  const [first, second] = cluster.nodes as [DemoNode, DemoNode];
  cluster.send('publish', [first]);
  cluster.send('lock', [holder]);
  await steps.until(texts.next.lock, () => holder.state !== 'up' || cluster.holder === holder);
  const waiters = cluster.running.filter((node) => node !== holder);
  cluster.send('lock', waiters);
  await spreadValue(stage, first);
  await readCache(stage);
  await breakService(stage, second);
}

async function spreadValue(stage: FeatureStage, writer: DemoNode): Promise<void> {
  const { cluster, result, texts } = stage;
  const next = texts.next.write(writer.name);
  await stage.announce(next);
  cluster.send('write', [writer]);
  const ms = await timeUntilAll(stage, next, writer, ({ hasValue }) => hasValue);
  result.spreadMs = ms;
  if (ms !== null) stage.conclude(texts.event.spread(writer.name, texts.duration(ms)));
}

async function readCache(stage: FeatureStage): Promise<void> {
  const { cluster, result, steps, texts } = stage;
  await stage.announce(texts.next.read);
  const readers = () => cluster.running.filter((node) => cluster.servers.includes(node));
  // Nodes that are still connecting can disagree about a key's owner, and would load it twice.
  cluster.send('clear', readers());
  await steps.until(texts.next.read, () => readers().every(({ facts }) => facts.hasCleared));
  cluster.send('read', readers());
  await steps.until(texts.next.read, () => readers().every(({ facts }) => facts.hasRead));
  result.cacheLoads = cluster.nodes.filter(({ facts }) => facts.hasLoaded).length;
  stage.conclude(texts.event.loaded(readers().length, result.cacheLoads));
}

async function breakService(stage: FeatureStage, node: DemoNode): Promise<void> {
  const { cluster, result, texts } = stage;
  const next = texts.next.break(node.name);
  const lists = ({ healthy = [] }: ApplicationFacts): boolean => healthy.includes(node.name);
  await stage.announce(next);
  await timeUntilAll(stage, next, node, lists);
  cluster.send('break', [node]);
  const ms = await timeUntilAll(stage, next, node, (facts) => !lists(facts));
  result.unlistedMs = ms;
  if (ms !== null) stage.conclude(texts.event.unlisted(node.name, texts.duration(ms)));
}

/** Waits until all running nodes know something about `subject`. Returns null if that has ended. */
async function timeUntilAll(
  { cluster, steps }: FeatureStage,
  step: string,
  subject: DemoNode,
  knows: (facts: ApplicationFacts) => boolean | undefined,
): Promise<number | null> {
  const startMs = performance.now();
  const hasEnded = (): boolean => subject.state !== 'up';
  await steps.until(step, () => hasEnded() || cluster.running.every(({ facts }) => knows(facts)));
  return hasEnded() ? null : Math.round(performance.now() - startMs);
}
