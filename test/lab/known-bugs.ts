/** Bugs that real gossip systems have had, written as edits of the examples. */
import type { FaultName } from '../../src/lab/own/fault-episodes.ts';
import type { Edit } from './edited-example.ts';

interface KnownBug {
  readonly title: string;
  readonly file: string;
  readonly edits: readonly Edit[];
  /** Edits that make the example itself pass, if it needs any. */
  readonly fix?: readonly Edit[];
  /** Where the test starts searching, to save time. */
  readonly seed?: number;
  readonly faults?: readonly FaultName[];
  readonly story: RegExp;
}

export const KNOWN_BUGS: readonly KnownBug[] = [
  {
    title: 'one lost ping kills a member',
    file: 'swim',
    edits: [
      ['helpers = 3', 'helpers = 0'],
      ["...probed, status: 'suspect'", "...probed, status: 'dead'"],
    ],
    story: /link between .* was cut.* as dead.*false positive/s,
  },
  {
    title: 'a helper sends the indirect ack to the wrong node',
    file: 'swim',
    edits: [['}, reply)', "}, () => send(target, { type: 'ack', id }))"]],
    story: /link between .* was cut.* as suspect.*indirect probes, their acks/s,
  },
  {
    title: 'a rumor outlives the memory of having seen it',
    file: 'rumor',
    // A high fanout keeps the rumor from missing nodes, which is a different bug.
    fix: [['fanout = 1', 'fanout = 7']],
    faults: ['pause', 'reordering'],
    edits: [
      ['fanout = 1', 'fanout = 7'],
      ['const known = new Map();', '$& const stored = new Map();'],
      [
        'known.set(',
        'if (!stored.has(rumor.key) || isNewer(rumor, stored.get(rumor.key).rumor)) ' +
          'stored.set(rumor.key, { rumor }); $&',
      ],
      [/node\.log\(.*/, 'known.delete(key);'],
      ['[...known]', '[...stored]'],
    ],
    story: /wrote.*never returned to its idle level.*forgotten/s,
  },
  {
    title: 'a delayed broadcast outlives its entry in the duplicate cache',
    file: 'flood',
    seed: 100,
    edits: [
      ['const records = new Map();', '$& const seen = new Set();'],
      [
        /if \(!isNewer.*/,
        `const id = record.key + record.value;
        if (seen.has(id)) return;
        seen.add(id);
        node.after(1000, () => seen.delete(id));
        if (isNewer(record, records.get(record.key)))`,
      ],
      ['node.send(peer, record)', 'node.after(200, () => $&)'],
    ],
    story: /wrote.*never returned to its idle level.*forgotten/s,
  },
  {
    title: 'old gossip revives a member whose tombstone has expired',
    file: 'heartbeat',
    edits: [
      [
        'own.seenAt = node.now;',
        "$& for (const name of table.keys()) if (statusOf(name) === 'removed') table.delete(name);",
      ],
    ],
    seed: 60,
    story: /(n\d) crashed.*listed \1 as dead.*listed \1 as alive.*tombstone/s,
  },
  {
    title: 'an old alive message overrides a death in the same incarnation',
    file: 'swim',
    edits: [
      ['return PRECEDENCE', "if (known.status === 'dead') return update.status === 'alive'; $&"],
    ],
    seed: 60,
    story: /(n\d) crashed.*listed \1 as dead.*listed \1 as alive.*tombstone/s,
  },
  {
    title: 'a timestamp from the future always wins',
    file: 'replicas',
    edits: [['count + 1', 'node.now']],
    faults: ['clock'],
    story: /jumped ahead.*wrote.*jumped back.*wrote.*the old/s,
  },
  {
    title: 'a node restarts with an earlier clock',
    file: 'heartbeat',
    // The example takes its incarnation from the clock. The fix reports and refutes newer rows.
    edits: [],
    fix: [
      [
        'node.pick(silent, 1)) node.send(name, rows);',
        `node.pick(silent, 1)) {
        const { incarnation = 0, heartbeat = 0 } = table.get(name) ?? {};
        node.send(name, [...rows, [name, incarnation, heartbeat]]);
      }`,
      ],
      [
        'if (name !== node.name',
        'if (name === node.name && isNewer(row, own)) own.incarnation = incarnation + 1; $&',
      ],
    ],
    faults: ['clock'],
    story: /(n\d).s clock jumped back.*\1 restarted.*\1 runs, but/s,
  },
];
