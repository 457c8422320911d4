import { expect, test, vi } from 'vitest';
import { DemoControls } from './demo-controls.ts';

test('a node that is still starting is killed once it runs', async () => {
  const node = { name: 'ash', state: 'starting' };
  const cluster = { nodes: [node], kill: vi.fn() };
  const script = { cluster, takeOver: vi.fn(), report: vi.fn() };
  const killed = new DemoControls(script as never, { killed: String } as never).run('kill', 'ash');
  await new Promise(setImmediate);
  node.state = 'up';
  await killed;
  expect(cluster.kill).toHaveBeenCalledExactlyOnceWith(node);
});
