import { expect, test } from 'vitest';
import { chineseError } from '../cli/text/chinese-errors.ts';
import { parseEdges, type EdgeOptions } from './edge-list.ts';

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

function read(text: string, options: EdgeOptions = {}) {
  const warnings: string[] = [];
  const edges = parseEdges(text, 'g', { ...options, warn: (one) => warnings.push(one) });
  return { edges: edges.join(' '), warnings };
}

const BIG = [0n, 1n, 2n].map((i) => 2n ** 60n + i);
const MATRIX = '%%MatrixMarket matrix coordinate pattern symmetric\n% A comment\n';

test.for([
  'source,target\n"worker #1","worker #2"\n"worker #2","worker #3"',
  'worker #1,worker #2\nworker #2,worker #3',
  'tcp://a:1 tcp://b:1\ntcp://b:1 tcp://c:1 # the end',
  'a%1;a%2\na%2;a%3',
  '#comment\n#a,#b\n#b,#c',
  '"#a",b\nb,c',
  "O'Neil,ONeil\nONeil,x",
  'x²,x2\nx2,y',
  'a--1,a--2\na--2,a|3',
  '"New York" "a ""b"""\n"a ""b""" "a b"',
  'a, "b, c"\n"b, c", b',
  '[::1]:80 [::2]:80\n[::2]:80 [::3]:80',
  'src1 dst1\ndst1 src2',
  'a,b\nb,1',
  '(0, 1),\n(1, 2)',
  `${BIG[0]} ${BIG[1]}\n${BIG[1]} ${BIG[2]}`,
  `[[${BIG[0]}, ${BIG[1]}], [${BIG[1]}, ${BIG[2]}]]`,
  '[{"source": 0, "target": 1}, {"target": 2, "source": 1}]',
  '{"edges": [{"id": 7, "from": "a", "to": "b"}, {"id": 8, "from": "b", "to": "c"}]}',
  '{"nodes": [{"id": "a"}, {"id": "b"}, {"id": "c"}], "links": [["a", "b"], ["b", "c"]]}',
  '{"nodes": [{"name": "a"}, {"name": "b"}, {"name": "c"}], "links": [[0, 1], [1, 2]]}',
  `${MATRIX}3 3 2\n1 2\n2 3\n`,
])('reads a line of three nodes from %j', (text) => {
  expect(read(text)).toEqual({ edges: '0,1 1,2', warnings: [] });
});

test('columns can have any amount of padding', () => {
  const gap = ' '.repeat(20_000);
  expect(read(`a${gap}b\nb${gap}c`).edges).toBe('0,1 1,2');
});

test('64-bit ids are in ascending order', () => {
  expect(read(`${BIG[2]} ${BIG[0]}\n${BIG[0]} ${BIG[1]}`).edges).toBe('2,0 0,1');
});

test.for([
  ['id,source,target,latency,km\n1,a,b,500,2\n2,b,c,500,3', 'latency, km'],
  ['u,v,ms\noslo,rome,5\nrome,bern,7', 'ms'],
  ['source,target,note\na,b,"two\nlines"\nb,c,', 'note'],
  ['source target\n0 1 5\n2 1 5', '3'],
  ["0 1 {'delay': 2, 'weight': 1}\n1 2 {}", 'delay, weight'],
  ['[{"source": 0, "target": 1}, {"source": 1, "target": 2, "value": 0.5}]', 'value'],
  [`${MATRIX.replace('pattern', 'real')}3 3 2\n1 2 .5\n2 3 -1e3`, '3'],
] as const)('names the unused columns of %j', ([text, columns]) => {
  const { edges, warnings } = read(text);
  expect(edges).toMatch(/^0,1 (1,2|2,1)$/);
  expect(warnings).toEqual([expect.stringContaining(`unused columns: ${columns}.`)]);
  expect(chineseError(warnings[0]!)).toContain(`未使用的列：${columns}。`);
  expect(read(text, { ignoreWeights: true })).toEqual({ edges, warnings: [] });
});

test.for([
  ['7 1\n1 07', '1,0 0,2', 'g: 7 and 07 are read as two nodes'],
  ['a,b\n#c,b', '0,1', 'g:2: "#c b" is skipped as a comment'],
  ['a,b\nb,c # 2', '0,1 1,2', 'g:2: "c # 2" is read as one name'],
] as const)('says how it has read %j', ([text, edges, warning]) => {
  const result = read(text);
  expect(result).toEqual({ edges, warnings: [expect.stringContaining(warning)] });
  expect(chineseError(result.warnings[0]!)).not.toMatch(/[a-z]{2} [a-z]{2}/);
});

test.for([
  ['source,target\nPortland, OR,bern\nbern,oslo', 'g:2: this row has more cells'],
  ['source,target,note\na,b,"two\nlines"\nb,,x', 'g:4: expected 2 nodes'],
  ['a,b\n"b,c\n"c",d', 'g:2: expected 2 nodes'],
  ['My report\n\nsource,target\n0,1', 'g:3: the header must come first'],
  ['1.15292E+18,1.15293E+18', 'g:1: a spreadsheet has replaced an id'],
  ['a,b\nb,#N/A', 'g:2: a spreadsheet has replaced an id'],
  ['<?xml version="1.0"?>\n<graphml>', 'g: XML is not supported'],
  ['graph G {\n0 -- 1\n}', 'g: DOT is not supported'],
  ['*Vertices 2\n*Edges\n1 2', 'g: Pajek is not supported'],
  ['{"a": ["b"]}', 'g: expected a list of edges'],
  ['[{"data": {"a": 1}}]', 'g: [0]: {"data":{"a":1}} is not an edge'],
  ['[{"source": 0, "target": 1}, {"source": 1}]', 'g: [1]: expected 2 nodes'],
  ['[{"source": {"x": 1}, "target": 1}]', 'g: [0]: {"x":1} is not a node id'],
  ['{"nodes": ["a", "b"], "links": [["a", "c"]]}', 'g: links[0]: "c" is not in `nodes`'],
  ['{"nodes": [0, 1, 2], "links": [[0, 1]]}', 'no path from 0 to 2'],
  [`${MATRIX}3 3 1\n1 2`, 'no path from 1 to 3'],
  [`${MATRIX}3 3 3\n1 2\n2 3`, 'g:3: expected 3 entries, but the file has 2'],
  [`${MATRIX}3 3 2\n1 2\n2 4`, 'g:5: expected 1 to 3, not 4'],
  [`${MATRIX}2 3 1\n1 2`, 'g:3: the matrix is 2 by 3'],
  [`${MATRIX}1 2\n2 3`, 'g:3: expected the numbers of rows'],
  ['%%MatrixMarket matrix array real general\n1 1\n0', 'g:1: this Matrix Market file is dense'],
] as const)('names what is wrong with %j, in both languages', ([text, cause]) => {
  const message = expect.toSatisfy(
    (one: string) => one.includes(cause) && !/[a-z]{2} [a-z]{2}/.test(chineseError(one)),
  );
  expect(() => read(text)).toThrow(expect.objectContaining({ code: 'BAD_OPTION', message }));
});
