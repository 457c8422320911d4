import { expect, test } from 'vitest';
import { parseEdges } from './edge-list.ts';
import { neighboursOf, separatedPair } from './topology.ts';

test.for([
  ['line', 4, '1 0,2 1,3 2'],
  ['ring', 4, '1,3 0,2 1,3 0,2'],
  ['ring', 2, '1 0'],
  ['ring', 1, ''],
  ['grid', 5, '1,3 0,2,4 1 0,4 1,3'],
  ['tree', 6, '1,2,3,4 0,5 0 0 0 1'],
] as const)('the neighbours in a %s of %i', ([name, count, lists]) => {
  expect(neighboursOf(name, count)!.join(' ')).toBe(lists);
});

test('a ring survives one cut or crash, and a line does not', () => {
  const [ring, line] = [neighboursOf('ring', 4), neighboursOf('line', 4)];
  for (const damage of [{ down: [1] }, { cut: [1, 2] }] as const) {
    expect(separatedPair(ring, 4, damage)).toBeUndefined();
    expect(separatedPair(line, 4, damage)).toEqual([0, 2]);
  }
  expect(separatedPair(undefined, 2, { cut: [0, 1] })).toEqual([0, 1]);
});

test.for([
  '0 1\n1 2',
  '1\t2\r\n\r\n2\t3\r\n',
  '# a line\nn0 -- n1;\nn1 -> n2 # the end',
  '0-1\n1 - 2',
  '"Source","Target","Weight"\n"0","1","0.5"\n"1","2","3"',
  'sep=;\nvon;nach\n0;1\n1;2\n;',
  "0 1 {}\n1 2 {'weight': 2}",
  'from,to\neu-west-1,us-east\nus-east,oslo',
  'New York,Los Angeles\nLos Angeles,Oslo',
  'city1,city2\noslo,rome\nrome,bern',
  'node1 node2\nnode2 node3',
  '０，１\n１，２',
  '[[0, 1], [1, 2]]',
  ',source,target\n0,5,6\n1,6,7',
  '\tu\tv\tweight\n0\t5\t6\t\n4\t6\t7\t1',
  '"","from","to"\n"1","oslo","Portland, OR"\n"2","Portland, OR","bern"',
  'Unnamed: 0,von,nach\n0,5,6\n1,6,7',
  'label,source_id,total,target_id\n,oslo,9,rome\nx,rome,9,bern',
  'weight u v\n9 0 1\n9 1 2',
  'target,source\noslo,rome\nrome,bern',
  'von,nach,km\n0,5,9\n5,7,9',
  'source\ttarget\n0\t\t1\n1\t2',
  '[["id", "from", "to"], [8, 0, 1], [9, 1, 2]]',
])('reads the edges %j', (text) => {
  expect(parseEdges(text, 'e').join(' ')).toBe('0,1 1,2');
});

test.for([
  ['', 'e: the file has no edges'],
  ['0 1\n2', 'e:2: expected 2 nodes'],
  ['0,1\n#REF!,2', 'e:2: "#REF! 2" is not a pair'],
  ['0 1 2', 'e:1: expected 2 nodes'],
  ['0 1\n1 x', 'e:2: "1 x" is not a pair of node numbers'],
  ['0 1\n1 -2', 'e:2: "1 -2" is not a pair of node numbers'],
  ['0 1\n\n2 3', 'e:3: the topology is disconnected: no path from 0 to 2'],
  ['nr,von,nach\n1,1,2\n2,2,3', 'e: ambiguous columns'],
  ['from to\n1 1 2\n2 2 3', 'e: ambiguous columns'],
  ['source,target,weight\n0,1,1\n1,,2', 'e:3: expected 2 nodes'],
  ['[[0, 1]', 'invalid JSON'],
] as const)('refuses the edges %j', ([text, error]) => {
  expect(() => parseEdges(text, 'e')).toThrow(error);
});
