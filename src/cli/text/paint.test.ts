import { expect, test } from 'vitest';
import { paint, paletteOf, span } from './paint.ts';
import { fit, fitLine, padEnd, padStart, widthOf, wrap } from './width.ts';

test('ideographs take two columns', () => {
  expect(widthOf('ab')).toBe(2);
  expect(widthOf('在线')).toBe(4);
  expect(widthOf('✓ ✗')).toBe(3);
  expect(fit('在线', 3)).toBe('在');
  expect(padEnd('在', 4)).toBe('在  ');
  expect(padStart('在', 3)).toBe(' 在');
});

test('emoji, marks and control characters have the width that terminals show', () => {
  expect(['👩\u200D💻', 'cafe\u0301', '✅', '\u001B[2J'].map(widthOf)).toEqual([2, 4, 2, 9]);
  expect(fit('e\u0301👩\u200D💻x', 3)).toBe('e\u0301👩\u200D💻');
  expect(paint([span('\u001B[2J')], paletteOf(1, {}))).toBe('\\u{1b}[2J');
});

test('lines break at spaces and around ideographs, not before a closing mark', () => {
  expect(wrap('one two three', 7)).toEqual(['one two', 'three']);
  expect(wrap('端口已关闭：ash、yew。', 12)).toEqual(['端口已关闭：', 'ash、yew。']);
  expect(wrap('指控者 yew、oak', 10)).toEqual(['指控者', 'yew、oak']);
  expect(wrap('unbreakable', 4)).toEqual(['unbreakable']);
  expect(wrap('in 618 ms–1.4 s, or 2 seconds', 11)).toEqual([
    'in',
    '618 ms–1.4 s,',
    'or 2',
    'seconds',
  ]);
  expect(wrap('', 4)).toEqual(['']);
});

test('paint cuts a line and applies the colours of the terminal', () => {
  const line = [span('good', 'good'), span(' plain'), span('在线', 'bad')];
  expect(paint(fitLine(line, 80), paletteOf(8, {}))).toBe(
    '\u001B[38;5;74mgood\u001B[0m plain\u001B[38;5;202m在线\u001B[0m',
  );
  expect(paint(fitLine(line, 11), paletteOf(8, { NO_COLOR: '1' }))).toBe('good plain');
  expect(paint(fitLine(line, 12), paletteOf(8, { NO_COLOR: '1' }))).toBe('good plain在');
  expect(paint(fitLine(line, 2), paletteOf(4, { NO_COLOR: '' }))).toBe('\u001B[36mgo\u001B[0m');
  expect(paint(fitLine(line, 4), paletteOf(1, {}))).toBe('good');
});
