import { expect, test } from 'vitest';
import { scriptedDesign, send, type ScriptedHost } from '../../../test/sim/scripted-design.ts';
import type { Corrupt } from './message-encoder.ts';
import { Simulation } from '../simulation.ts';

function world(corrupt?: Corrupt) {
  const network = { latency: { type: 'constant', ms: 1 } } as const;
  const simulation = new Simulation({
    design: scriptedDesign,
    seed: 1,
    network,
    wire: true,
    ...(corrupt && { corrupt }),
  });
  const [a, b] = ['a', 'b'].map((name) => simulation.add(name, {})) as [ScriptedHost, ScriptedHost];
  simulation.run(1);
  for (const text of ['one', 'two', 'three']) send(a, b.self, text);
  simulation.run(10);
  return { simulation, heard: b.protocol.texts('receive') };
}

test('a corrupting network changes messages; unreadable ones are dropped and counted', () => {
  let count = 0;
  const { simulation, heard } = world((bytes) => {
    count++;
    if (count === 1) return bytes;
    const changed = bytes.slice();
    if (count === 2) changed[1] = 0x7a;
    else changed[0] = 0xff;
    return changed;
  });
  expect(heard).toEqual(['one', 'zwo']);
  expect(simulation.counters.messagesRejected).toBe(1);
});

test('a corrupting function that changes nothing leaves the run the same', () => {
  const idle = world((bytes) => bytes);
  expect(idle.simulation.traceHash).toBe(world().simulation.traceHash);
  expect(idle.heard).toEqual(['one', 'two', 'three']);
});
