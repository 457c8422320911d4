import { expect, test } from 'vitest';
import { parseClusterView, type ClusterView } from './cluster-view.ts';
import { mergeViews } from './merge-views.ts';

/** View of one node. Each text has the letter of a node and its flags, epoch and slots. */
function viewOf(from: string, ...nodes: readonly string[]): ClusterView {
  const lines = nodes.map((text) => {
    const [letter = '', flags, epoch, ...slots] = text.split(' ');
    const own = letter === from ? 'myself,' : '';
    const state = ['0 0', epoch, 'connected', ...slots].join(' ');
    return `${letter.repeat(40)} 127.0.0.1:1@2 ${own}${flags} - ${state}`;
  });
  return parseClusterView(lines.join('\n'), { host: '127.0.0.1', port: 1 })!;
}

function statusesOf(...views: readonly ClusterView[]): Record<string, string> {
  return Object.fromEntries(mergeViews(views).map(({ name, status }) => [name[0], status]));
}

test('half of the masters decide about the status, and replicas do not', () => {
  const masters = [
    viewOf('a', 'a master 1 0', 'b master 2 1', 'c master 3 2', 'd slave 1'),
    viewOf('b', 'a master,fail? 1 0', 'b master 2 1', 'c master 3 2', 'd slave 1'),
    viewOf('c', 'a master,fail? 1 0', 'b master 2 1', 'c master 3 2', 'd slave,fail 1'),
  ];
  const replica = viewOf(
    'd',
    'a master 1 0',
    'b master,fail? 2 1',
    'c master,fail 3 2',
    'd slave 1',
  );
  const expected = { a: 'suspect', b: 'alive', c: 'alive', d: 'alive' };
  expect(statusesOf(...masters, replica)).toEqual(expected);
  expect(statusesOf(masters[0]!, masters[2]!)).toMatchObject({ a: 'suspect', d: 'dead' });
  expect(statusesOf(replica)).toMatchObject({ b: 'suspect', c: 'dead' });
});

test('during a partition the views differ, and the newest epoch decides about slots', () => {
  const isolated = viewOf('a', 'a master 1 0-9', 'b master,fail? 2 10-19', 'c slave,fail? 1');
  const majority = ['a master,fail 1', 'b master 2 10-19', 'c master 3 0-9'];
  const [a, b, c] = mergeViews([isolated, viewOf('b', ...majority), viewOf('c', ...majority)]);
  expect(a).toMatchObject({ status: 'dead', tags: { role: 'master', epoch: '1' } });
  expect(a!.tags).not.toHaveProperty('slots');
  expect(Object.values(a!.views!)).toEqual(['alive', 'dead', 'dead']);
  expect(b).toMatchObject({ status: 'alive', tags: { slots: '10-19' } });
  expect(Object.values(b!.views!)).toEqual(['suspect', 'alive', 'alive']);
  expect(c).toMatchObject({ status: 'alive', tags: { role: 'master', slots: '0-9' } });
});
