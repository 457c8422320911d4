import { REPAIR } from '../../../src/lab/playground/scenes.ts';
import { NOTHING, type Row } from '../../../src/lab/playground/packet-words.ts';
import { textsOf } from '../../shared/language.ts';
import type { Tag } from '../overlay.ts';

const TEXTS = {
  en: {
    keys: 'keys',
    master: 'master',
    replica: 'replica',
    slot: 'slot on',
    waits: 'waiting for lock',
    granted: 'got lock',
    uses: 'uses n0',
    avoids: 'avoids n0',
  },
  zh: {
    keys: '个键',
    master: '主节点',
    replica: '从节点',
    slot: '槽归',
    waits: '等锁中',
    granted: '已获锁',
    uses: '选用 n0',
    avoids: '避开 n0',
  },
};

const COLOURS: Readonly<Record<string, string>> = {
  A: 'quiet',
  B: 'text',
  master: 'text',
  waits: 'suspect',
  fails: 'dead',
};

/** With more nodes, roles would crowd out the slot owners. The table always lists both. */
const ROLES_MAX = 6;

/** The readings of a node in a few letters, which stand beside it. */
export function badgesOf(row: Row, nodes: number): readonly Tag[] {
  const texts = textsOf(TEXTS);
  const { decided, health, interval, keys, members, merged, slotOwner, value, version } = row;
  const role = nodes <= ROLES_MAX ? row.role : undefined;
  const badge = (reading: Row['value'], text: string, isFilled = true, short = text): Tag[] =>
    reading === undefined || reading === NOTHING
      ? []
      : [
          {
            text,
            short,
            colourName: isFilled ? (COLOURS[String(reading)] ?? 'accent') : 'quiet',
            isFilled,
          },
        ];
  return [
    ...badge(members, `${members}/${nodes}`, members === nodes),
    ...badge(version, `${value} v${version}`, version !== 1),
    ...badge(keys, `${keys} ${texts.keys}`, Number(keys) > REPAIR.keys),
    ...badge(merged, String(merged)),
    ...badge(decided, decided === 'waits' ? texts.waits : texts.granted),
    ...badge(role, role === 'master' ? texts.master : texts.replica, role === 'master'),
    ...badge(slotOwner, `${texts.slot} ${slotOwner}`, slotOwner === 'n0', `→${slotOwner}`),
    ...(health === 'fails'
      ? badge(health, texts.avoids, true, '✕ n0')
      : badge(health, texts.uses, true, '✓ n0')),
    ...badge(interval, `${interval} s`),
  ];
}
