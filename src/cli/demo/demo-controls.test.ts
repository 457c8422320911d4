import { expect, test, vi } from 'vitest';
import { DemoControls } from './demo-controls.ts';

test('a node that is still starting is killed once it runs', async () => {
  const node = { name: 'ash', state: 'starting' };
  const cluster = { nodes: [node], kill: vi.fn<() => void>() };
  const script = { cluster, takeOver: vi.fn<() => void>(), report: vi.fn<() => void>() };
  const killed = new DemoControls(script as never, { killed: String } as never).run('kill', 'ash');
  await new Promise(setImmediate);
  node.state = 'up';
  await killed;
  expect(cluster.kill).toHaveBeenCalledExactlyOnceWith(node);
});
