/** A report as one HTML file that opens without a network. */
import { html, raw } from 'hono/html';
import { BUILD } from '../../../live/version.ts';
import { printable } from '../../../core/printable.ts';
import type { SimTexts } from '../text/english.ts';
import type { Chart } from '../charts/chart.ts';
import { pageSvgs } from '../charts/render-chart.ts';
import { textBlocks, type TableBlock, type TextBlock } from './text-blocks.ts';

export interface ResultReport {
  readonly title: string;
  /** One sentence that answers the question. */
  readonly summary: string;
  readonly charts: readonly Chart[];
  /** Each chart has a subject of its own, so it's drawn large, and listed in the contents. */
  readonly isSlides?: boolean;
  /** One picture for a file, if the first chart is not enough. */
  readonly overview?: Chart;
  /** The output as in the terminal. Its tables become HTML tables. */
  readonly table: string;
}

export async function htmlReport(report: ResultReport, texts: SimTexts): Promise<string> {
  const { charts, isSlides, summary, table, title } = report;
  const command = ['hearsay', ...process.argv.slice(2)].join(' ');
  const figures = await Promise.all(
    charts.map(async (chart, i) => {
      const { narrow, wide } = await pageSvgs(chart, texts);
      const unsaid = chart.subtitle?.split('\n').filter((line) => !summary.includes(line)) ?? [];
      return html`<figure>
        ${chart.title === title ? '' : html`<h2 id="chart-${i + 1}">${chart.title}</h2>`}
        ${unsaid.map((line) => html`<p>${line}</p>`)}
        <div class="wide">${raw(wide)}</div>
        <div class="narrow">${raw(narrow)}</div>
        <figcaption>${[chart.caption, chart.footnote].join('\n').trim()}</figcaption>
      </figure>`;
    }),
  );
  const said = new Set([summary, ...charts.map(({ caption }) => caption)].map(withoutSpaces));
  const blocks = textBlocks(table).filter(
    (block) => block.type !== 'paragraph' || !said.has(withoutSpaces(block.text)),
  );
  const page = await html`<!doctype html>
    <html lang="${texts.locale}">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width" />
        <title>${title}</title>
        <style>
          ${raw(STYLE)}
        </style>
      </head>
      <body class="${isSlides ? 'slides' : 'report'}">
        <h1>${title}</h1>
        <p class="summary">${summary}</p>
        ${isSlides && charts.length > 1 ? contentsHtml(charts) : ''} ${figures}
        ${blocks.map(blockHtml)}
        <footer>${texts.madeBy(BUILD)} <code>${command}</code></footer>
      </body>
    </html> `;
  return String(page).replaceAll(/[^\n]+/g, printable);
}

function withoutSpaces(text: string): string {
  return text.replaceAll(/\s/g, '');
}

type Html = ReturnType<typeof html>;

function contentsHtml(charts: readonly Chart[]): Html {
  const items = charts.map(({ title }, i) => html`<li><a href="#chart-${i + 1}">${title}</a></li>`);
  return html`<nav>
    <ul>
      ${items}
    </ul>
  </nav>`;
}

function blockHtml(block: TextBlock): Html {
  if (block.type === 'table') return tableHtml(block);
  return block.type === 'paragraph'
    ? html`<p>${block.text}</p>`
    : html`<pre tabindex="0">${block.text}</pre>`;
}

function tableHtml({ head, rows }: TableBlock): Html {
  const kinds = head.map((_, i) =>
    rows.every((row) => /^([>≥→] )?([-\d▁-█]|$)/.test(row[i]!)) ? 'number' : 'text',
  );
  const names = head.map((name, i) => html`<th scope="col" class="${kinds[i]}">${name}</th>`);
  const body = rows.map(
    (row) =>
      html`<tr>
        ${row.map((cell, i) => html`<td class="${kinds[i]}">${cell}</td>`)}
      </tr>`,
  );
  return html`<div class="table" tabindex="0">
    <table>
      <thead>
        <tr>
          ${names}
        </tr>
      </thead>
      <tbody>
        ${body}
      </tbody>
    </table>
  </div>`;
}

/** A shadow at the right of a table shows that it has more columns. */
const STYLE = `:root { color-scheme: light dark; }
body { font: 16px/1.5 system-ui, 'DejaVu Sans', sans-serif; max-width: 62rem; margin: 2rem auto;
  padding: 0 1rem; }
h1 { font-size: 1.5rem; line-height: 1.25; }
h2 { font-size: 1.1rem; }
h1, h2, p, figcaption, footer { overflow-wrap: anywhere; }
p, figcaption { white-space: pre-line; }
.summary { font-size: 1.15rem; }
nav ul { list-style: none; padding: 0; }
nav li { margin: 0.4rem 0; }
figure, footer { margin: 2rem 0; }
figure svg { max-width: 100%; height: auto; overflow: visible; }
.slides .wide svg { zoom: 1.4; }
figcaption, footer { opacity: 0.8; font-size: 0.9rem; }
pre { overflow-x: auto; font-size: 0.85rem; line-height: 1.35; }
.table { overflow-x: auto; margin: 1rem 0;
  background: linear-gradient(Canvas, Canvas) right / 2rem no-repeat local,
    linear-gradient(to left, #888a, transparent) right / 1.5rem no-repeat; }
table { border-spacing: 0; font-size: 0.9rem; font-variant-numeric: tabular-nums; }
th, td { padding: 0.25rem 0.6rem; border-bottom: 1px solid #8885; text-align: left; }
th { vertical-align: bottom; border-color: currentColor; word-break: keep-all; }
tr > :first-child { position: sticky; left: 0; background: Canvas; }
.number { text-align: right; }
td.number { white-space: nowrap; }
.narrow { display: none; }
@media (max-width: 40rem) {
  .wide { display: none; }
  .narrow { display: block; }
  table { font-size: 0.8rem; }
  th, td { padding-inline: 0.3rem; }
  .text:first-child { min-width: 5rem; }
}`;
