import { expect, test } from 'vitest';
import { textBlocks } from './text-blocks.ts';
import { alignedTable, wrapped } from '../text/results.ts';

test('a table has its cells again, between the lines around it', () => {
  const table = alignedTable([
    { 节点: '北京  一', note: '', ms: 12 },
    { 节点: 'a\u202Eb\n\nc', note: '👩‍💻', ms: null },
  ]);
  const after = 'This sentence follows the table without an empty line.';
  expect(textBlocks(`Before\n${table}${after}\n`)).toEqual([
    { type: 'paragraph', text: 'Before' },
    {
      type: 'table',
      head: ['节点', 'note', 'ms'],
      rows: [
        ['北京  一', '', '12'],
        [String.raw`a\u{202e}b\u{a}\u{a}c`, '👩‍💻', '-'],
      ],
    },
    { type: 'paragraph', text: after },
  ]);
});

test.each(['some words '.repeat(20).trim(), '节点'.repeat(60)])(
  'wrapped lines are joined: %#',
  (text) => {
    expect(textBlocks(wrapped(text))).toEqual([{ type: 'paragraph', text }]);
  },
);

test('settings keep their indentation', () => {
  const text = 'tuning:\n  probeIntervalMs: 500';
  expect(textBlocks(text)).toEqual([{ type: 'preformatted', text }]);
});
