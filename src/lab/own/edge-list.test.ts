import { expect, test } from 'vitest';
import { parseEdges } from './edge-list.ts';

function warningsOf(text: string) {
  const warnings: string[] = [];
  parseEdges(text, 'g.txt', { largestComponent: true, warn: (one) => warnings.push(one) });
  return warnings.join();
}

test('a disconnected graph is refused with its sizes, unless the largest part is wanted', () => {
  const text = '0 1\n5 7\n7 6\n8 9\n';
  expect(() => parseEdges(text, 'g.txt')).toThrow(/3 components has 3 of 7 .*--largest-component/);
  expect(parseEdges(text, 'g.txt', { largestComponent: true }).join(' ')).toBe('0,2 2,1');
});

test('a third column without a header needs a flag', () => {
  const text = '0 1 0.5\n1 2 7\n';
  expect(() => parseEdges(text, 'g.txt')).toThrow('--ignore-weights');
  expect(parseEdges(text, 'g.txt', { ignoreWeights: true }).join(' ')).toBe('0,1 1,2');
});

test('a first line that looks like counts or a title is named', () => {
  expect(warningsOf('4 5\n1 2\n2 3\n3 4\n4 1\n1 3\n')).toMatch(/^g.txt:1: "4 5" .* numbers of/);
  expect(warningsOf('My network\noslo paris\nparis rome\n')).toMatch(/"My network" .* a title/);
  expect(warningsOf('5 4\n4 3\n3 2\n2 1\n1 5\n')).toBe('');
  expect(warningsOf('0 1\n1 2\n2 3\n')).toBe('');
});
