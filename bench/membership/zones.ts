/** Ten zones with the option `zones` and without it, simulated. */
import { median, sorted } from '../../src/lab/statistics.ts';
import { LargeCluster } from '../../test/membership/large-cluster.ts';
import { count, seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';

export function* zones({ quick }: BenchOptions): Generator<Measurement> {
  const zoneSize = quick ? 30 : 100;
  const [zoned, flat] = [measure(zoneSize, true), measure(zoneSize, false)];
  const on = `10 zones of ${zoneSize}: with zones, flat`;
  for (const [work, bytes] of zoned.bytes) {
    const other = flat.bytes.get(work)!;
    const share = `${((100 * bytes) / other).toFixed(1)} %`;
    yield {
      what: `bytes between zones: ${work}`,
      on,
      measured: `${count(bytes / 1000)} kB, ${count(other / 1000)} kB: ${share}`,
      target: '≤ 15 %',
      met: bytes <= 0.15 * other,
    };
  }
  for (const [work, ms] of zoned.times) {
    const other = flat.times.get(work)!;
    const isDetection = /crash|power/.test(work);
    yield {
      what: `median time until all know: ${work}`,
      on,
      measured: `${seconds(ms)}, ${seconds(other)}: ${(ms / other).toFixed(2)} ×`,
      target: isDetection ? '≤ 1.2 ×' : '',
      met: isDetection ? ms <= 1.2 * other : undefined,
    };
  }
}

function measure(zoneSize: number, isZoned: boolean) {
  const cluster = new LargeCluster(10 * zoneSize, { zoneSize, config: { zones: isZoned } });
  const { names, simulation } = cluster;
  const [bytes, times] = [new Map<string, number>(), new Map<string, number>()];
  const repeat = (work: string, runs: number, run: (i: number) => number): void => {
    const before = cluster.bytesBetweenZones;
    const tookMs = Array.from({ length: runs }, (_, i) => {
      const ms = run(i);
      simulation.run(3000);
      return ms;
    });
    bytes.set(work, cluster.bytesBetweenZones - before);
    times.set(work, median(sorted(tookMs)));
  };
  const some = (i: number) => cluster.running[(i * 97) % cluster.running.length]!;
  simulation.run(60_000);
  bytes.set('an idle minute', cluster.bytesBetweenZones);
  repeat('41 crashes', 41, (i) => cluster.fail([some(i).name]));
  repeat('5 power failures', 5, (i) => cluster.fail([some(i).name], 'power-off'));
  const body = new Uint8Array(100);
  repeat('11 writes', 11, (i) => {
    some(i).call(({ data }, env) => data.set(env, 'key', { kind: 'bytes', bytes: body }));
    return cluster.timeOf('state-changed', cluster.running.length - 1);
  });
  some(0).call(({ topics }, env) => topics.start(env));
  simulation.run(10_000);
  repeat('11 events of 3 publishers', 11, (i) => {
    some(i % 3).call(({ topics }, env) =>
      topics.publish(env, { topic: 't', body, format: 'bytes' }),
    );
    return cluster.timeOf('event-published', cluster.running.length - 1);
  });
  for (const [zone, type] of (['crash', 'power-off'] as const).entries()) {
    const members = names.slice(zone * zoneSize, (zone + 1) * zoneSize);
    const running = members.filter((name) => simulation.host(name).isUp);
    times.set(`${type} of a whole zone, once`, cluster.fail(running, type));
    simulation.run(10_000);
  }
  return { bytes, times };
}
