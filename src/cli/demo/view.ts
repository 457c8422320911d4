/** The screen of the demo: headline, table of statuses, latest messages. */
import type { Status } from '../../core/index.ts';
import type { DemoNode } from './demo-cluster.ts';
import { span, type StyledLine, type StyledText } from '../text/paint.ts';
import { padEnd, padStart, widthOf, wrap } from '../text/width.ts';
import type { DemoScript } from './demo-script.ts';
import type { DemoTexts } from './english.ts';

type DemoStatus = 'alive' | 'suspect' | 'dead' | 'unknown';

const GLYPHS: Readonly<Record<DemoStatus, StyledText>> = {
  alive: span('✓', 'good'),
  suspect: span('?', 'doubt'),
  dead: span('✗', 'bad'),
  unknown: span('.', 'faint'),
};

export function renderDemo(
  script: DemoScript,
  texts: DemoTexts,
  rows: number,
  columns: number,
): StyledLine[] {
  const width = columns - 1; // Some terminals wrap when the last column is used.
  const head = heading(script, texts, width);
  const foot = footer(script, texts, width);
  const facts = rows < FACTS_ROWS_MIN ? [] : factLines(script, texts);
  const room = rows - head.length - facts.length - foot.length - FRAME_ROWS;
  const table = statusTable(script, texts, Math.max(2, room - HISTORY_ROWS_MIN), width);
  const left = rows - head.length - table.length - facts.length - foot.length - 2;
  const messages = left < 2 ? [] : messageLines(script, texts, left - 1, width);
  const body = [...head, ...table, ...facts, [], ...messages];
  while (body.length < rows - foot.length) body.push([]);
  return [...body.slice(0, rows - foot.length), ...foot];
}

/** Blank lines, and the title above the messages. */
const FRAME_ROWS = 3;
const HISTORY_ROWS_MIN = 3;
/** A lower terminal needs its rows for the table. */
const FACTS_ROWS_MIN = 20;
const FACT_COLUMNS = 34;

/** The present state of the value, the cache, the service and the lock. */
function factLines({ cluster, result }: DemoScript, texts: DemoTexts): StyledLine[] {
  const { holder, nodes, running, servers } = cluster;
  const { cache, lock, service, value } = texts.facts;
  const have = running.filter(({ facts }) => facts.hasValue).length;
  const healthy = running.filter(({ facts, name }) => facts.healthy?.includes(name)).length;
  return [
    [],
    [span(` ${padEnd(value(have, nodes.length), FACT_COLUMNS)}${cache(result.cacheLoads)}`)],
    [span(` ${padEnd(service(healthy, servers.length), FACT_COLUMNS)}${lock(holder?.name)}`)],
  ];
}

function heading(script: DemoScript, texts: DemoTexts, width: number): StyledLine[] {
  const title = ` ${texts.title(script.cluster.nodes.length)}`;
  const now = wrap(script.headline(), width - 1).map((text) => [span(` ${text}`, 'strong')]);
  const next = wrap(script.nextStep(), width - 1).map((text) => [span(` ${text}`)]);
  return [[span(title, 'faint')], [], ...now, ...next, []];
}

function footer({ url }: DemoScript, texts: DemoTexts, width: number): StyledLine[] {
  if (url === undefined) return [[]];
  return wrap(texts.dashboard(url), width - 1).map((text) => [span(` ${text}`, 'faint')]);
}

function statusTable(
  script: DemoScript,
  texts: DemoTexts,
  rowsMax: number,
  width: number,
): StyledLine[] {
  const { nodes } = script.cluster;
  const few = nodes.length <= NAMED_MAX;
  const label = (node: DemoNode, i: number): string => (few ? node.name : `${i + 1} ${node.name}`);
  const labels = nodes.map((node, i) => label(node, i));
  const first = Math.max(widthOf(few ? texts.rowLabel : ''), ...labels.map(widthOf)) + 2;
  const cell = few ? 6 : 3;
  const extras = first + cell * nodes.length + EXTRA_COLUMNS <= width;
  const pids = first + cell * nodes.length + 2 * EXTRA_COLUMNS <= width;
  const header: StyledText[] = [span(` ${padEnd(few ? texts.rowLabel : '', first)}`, 'faint')];
  nodes.forEach((node, i) => {
    const text = padStart(few ? node.name : String(i + 1), cell - 1);
    header.push(span(`${text} `, node === script.victim ? 'bad' : 'faint'));
  });
  if (extras) header.push(span(padStart(texts.sent, EXTRA_COLUMNS), 'faint'));
  if (pids) header.push(span(padStart(texts.process, EXTRA_COLUMNS), 'faint'));
  const shown = shownNodes(script, rowsMax - 2);
  const lines: StyledLine[] = few ? [header] : [[span(` ${texts.rowLabel} …`, 'faint')], header];
  for (const node of shown) {
    const name = padEnd(labels[nodes.indexOf(node)] ?? '', first);
    const line: StyledText[] = [span(` ${name}`, node.state === 'up' ? 'plain' : 'bad')];
    line.push(...statusCells(script, texts, node, cell));
    if (extras) line.push(span(padStart(trafficText(node), EXTRA_COLUMNS), 'faint'));
    if (pids && node.state === 'up') {
      line.push(span(padStart(String(node.pid), EXTRA_COLUMNS), 'faint'));
    }
    lines.push(line);
  }
  const hidden = nodes.length - shown.length;
  const more = hidden > 0 ? [span(` ${texts.more(hidden)}`, 'faint')] : [];
  return [...lines, [...more, ...legend(texts)]];
}

/** With more nodes, the columns have numbers instead of names. */
const NAMED_MAX = 6;
const EXTRA_COLUMNS = 9;

/** Selects the nodes that fit the screen, always with the killed one. */
function shownNodes(script: DemoScript, rowsMax: number): readonly DemoNode[] {
  const { nodes } = script.cluster;
  if (nodes.length <= rowsMax) return nodes;
  const others = nodes.filter((node) => node !== script.victim);
  const kept = new Set(others.slice(0, rowsMax - (script.victim === undefined ? 0 : 1)));
  return nodes.filter((node) => node === script.victim || kept.has(node));
}

function statusCells(
  script: DemoScript,
  texts: DemoTexts,
  observer: DemoNode,
  cell: number,
): StyledText[] {
  const { nodes, reportedStatuses } = script.cluster;
  if (observer.state !== 'up') {
    const text = observer.state === 'starting' ? texts.starting : texts.gone;
    return [span(padEnd(`   ${text}`, cell * nodes.length), 'faint')];
  }
  const before = ' '.repeat(cell - 2);
  return nodes.flatMap((subject) => {
    if (subject === observer) return [span(`${before}- `, 'faint')];
    const reported = reportedStatuses.find(observer.name, subject.name);
    const { text, style } = GLYPHS[shownStatus(reported?.status)];
    return [span(before), span(`${text} `, style)];
  });
}

function shownStatus(status: Status | undefined): DemoStatus {
  if (status === 'alive' || status === 'suspect') return status;
  return status === undefined ? 'unknown' : 'dead';
}

function trafficText({ sent }: DemoNode): string {
  return sent === undefined ? '' : `${Math.round(sent)} B/s`;
}

function legend(texts: DemoTexts): StyledText[] {
  const statuses = ['alive', 'suspect', 'dead', 'unknown'] as const;
  return statuses.flatMap((status) => {
    const { text, style } = GLYPHS[status];
    return [span('  '), span(text, style), span(` ${texts.legend[status]}`, 'faint')];
  });
}

/** The latest messages that fit, with the newest at the bottom. */
function messageLines(
  script: DemoScript,
  texts: DemoTexts,
  rowsMax: number,
  width: number,
): StyledLine[] {
  const lines: StyledLine[] = [];
  for (const { atMs, text } of [...script.messages].reverse()) {
    const parts = wrap(text, width - TIME_COLUMNS - 2);
    if (lines.length + parts.length > rowsMax) break;
    const time = padStart(texts.duration(atMs), TIME_COLUMNS);
    const block = parts.map((part, i): StyledLine => {
      return [span(i === 0 ? time : ' '.repeat(TIME_COLUMNS), 'faint'), span(`  ${part}`)];
    });
    lines.unshift(...block);
  }
  return [[span(` ${texts.history}`, 'faint')], ...lines];
}

const TIME_COLUMNS = 9;
