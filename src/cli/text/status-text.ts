/** Output of `hearsay status`: the headline, counts by tag, and the other findings. */
import type { ClusterStatus, StatusCounts } from '../../agent/client/status/cluster-status.ts';
import type { TagCounts } from '../../agent/client/status/cluster-status.ts';
import { findings, type Finding } from '../../agent/client/status/findings.ts';
import { countText, tagText } from '../../agent/client/status/phrases.ts';
import type { Language } from './language.ts';
import { cutLine } from './member-table.ts';
import { span, type Style, type StyledLine } from './paint.ts';
import { padEnd, padStart, shortened, widestOf, wrap } from './width.ts';

export interface StatusLayout {
  readonly language: Language;
  readonly rows: number;
  readonly columns: number;
}

/** Returns at most `rows` lines. The table gets the room that the findings leave. */
export function statusLines(status: ClusterStatus, layout: StatusLayout): StyledLine[] {
  const { language, rows, columns } = layout;
  const [headline, ...others] = findings(status, language);
  const head = findingLines(headline, 'strong', columns);
  if (status.verdict === 'not-joined') return head;
  const tail = others.flatMap((finding) =>
    findingLines(finding, finding.level === 'info' ? 'faint' : 'plain', columns),
  );
  if (tail.length > 0) tail.unshift([]);
  const table = countTable(status, { ...layout, rows: rows - head.length - tail.length - 1 });
  const lines = [...head, [], ...table, ...tail];
  if (lines.length > rows) lines.splice(rows - 1, Infinity, [span(TEXTS[language].more, 'faint')]);
  return lines.map((line) => cutLine(line, columns));
}

export function findingLines(
  { level, text }: Finding,
  style: Style,
  columns: number,
): StyledLine[] {
  return wrap(text, columns - 2).map((part, i) => [
    i === 0 ? MARKS[level] : span('  '),
    span(part, style),
  ]);
}

interface Row {
  readonly label: string;
  /** Undefined for a note about omitted rows. */
  readonly counts?: StatusCounts;
}

function countTable(
  status: ClusterStatus,
  { language, rows, columns }: StatusLayout,
): StyledLine[] {
  const texts = TEXTS[language];
  const all = [{ label: texts.all, counts: status.members }, ...tagRows(status, rows - 2, texts)];
  const labels = all.filter(({ counts }) => counts).map(({ label }) => label);
  const width = Math.min(widestOf(labels), Math.max(10, columns - COLUMNS.length * CELL_WIDTH));
  const titles = COLUMNS.map(([name]) => padStart(texts[name], CELL_WIDTH)).join('');
  return [
    [span(' '.repeat(width) + titles, 'faint')],
    ...all.map(({ label, counts }) => {
      if (counts === undefined) return [span(label, 'faint')];
      const cells = COLUMNS.map(([name, style]) =>
        counts[name] === 0 && name !== 'alive'
          ? span(padStart('–', CELL_WIDTH), 'faint')
          : span(padStart(countText(counts[name]), CELL_WIDTH), style),
      );
      return [span(padEnd(shortened(label, width), width)), ...cells];
    }),
  ];
}

/** Takes tags while they fit. Only the first is shown in part, because it may explain a failure. */
function tagRows({ tags, tagsOmitted }: ClusterStatus, room: number, texts: Texts): Row[] {
  const rows: Row[] = [];
  let omitted = tagsOmitted;
  for (const tag of tags) {
    const fitting = Math.min(VALUES_MAX, room - rows.length - 1);
    if (tag.values.length <= fitting) rows.push(...valueRows(tag, fitting));
    else if (tag === tags[0] && fitting > 1) {
      const rest = tag.values.length + tag.valuesOmitted - (fitting - 1);
      rows.push(...valueRows(tag, fitting - 1), { label: texts.values(countText(rest)) });
    } else omitted++;
  }
  return omitted > 0 && room > 0 ? [...rows, { label: texts.tags(omitted) }] : rows;
}

function valueRows({ key, values }: TagCounts, count: number): Row[] {
  return values
    .slice(0, count)
    .sort((a, b) => a.value.localeCompare(b.value, 'en', { numeric: true }))
    .map((counts) => ({ label: tagText({ key, value: counts.value }), counts }));
}

type Texts = (typeof TEXTS)['en'];

const TEXTS = {
  en: {
    all: 'all members',
    alive: 'alive',
    suspect: 'suspect',
    dead: 'dead',
    values: (count: string): string => `… ${count} more values`,
    tags: (count: number): string => `… ${count} more ${count === 1 ? 'tag' : 'tags'}: see --json`,
    more: '… see --json for the rest',
  },
  zh: {
    all: '全部成员',
    alive: '在线',
    suspect: '被怀疑',
    dead: '已死亡',
    values: (count: string): string => `… 另有 ${count} 个值`,
    tags: (count: number): string => `… 另有 ${count} 个标签，见 --json`,
    more: '… 其余内容见 --json',
  },
};

const MARKS = {
  failing: span('✗ ', 'bad'),
  warning: span('! ', 'doubt'),
  ok: span('✓ ', 'good'),
  info: span('· ', 'faint'),
};
const COLUMNS = [
  ['alive', 'plain'],
  ['suspect', 'doubt'],
  ['dead', 'bad'],
] as const;
/** Fits `suspect` and a gap. */
const CELL_WIDTH = 9;
/** Rows per tag, so that one tag doesn't crowd out the others. */
const VALUES_MAX = 8;
