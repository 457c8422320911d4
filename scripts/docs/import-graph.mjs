// Folders and their imports, as a table and a chart: from the table that the tidy test enforces.
import { hasSources } from './files.mjs';
import { declarations, literal, parse } from './syntax.mjs';
import { table } from './table.mjs';

/** Purpose of each folder, and its horizontal place in the chart. */
const folders = {
  core: { column: 1.2, what: 'contract between protocol and host' },
  blocks: { column: 0.7, what: 'decisions without effects' },
  wire: { column: 1.7, what: 'encoding of packets and frames' },
  designs: { column: 1.2, what: 'protocols' },
  net: { column: 0, what: 'host on real sockets' },
  sim: { column: 2.25, what: 'host in simulated time' },
  api: { column: 0.7, what: 'public API, on any host' },
  client: { column: 2.35, what: 'client of an agent' },
  lab: { column: 2.8, what: 'experiments in the simulator' },
  interop: { column: 0.3, what: 'clusters of other systems' },
  cluster: { column: 0, what: 'joinCluster: API on real sockets' },
  testing: { column: 1.4, what: 'API in the simulator' },
  'lab/pool': { column: 3.3, what: 'experiments on many cores' },
  web: { column: 3.7, what: 'dashboard and playground' },
  adapters: { column: 0.9, what: 'plug-ins for other libraries' },
  agent: { column: 0, what: 'agent and its control API' },
  cli: { column: 1.4, what: 'command line' },
};

/** Deterministic; the next set may be async; all others may use Node.js. */
const pure = new Set(['core', 'blocks', 'wire', 'designs', 'sim', 'lab']);
const withoutNode = new Set(['api', 'client', 'testing', 'web']);
const kindOf = (name) => (pure.has(name) ? 'pure' : withoutNode.has(name) ? 'plain' : 'node');
const kinds = {
  pure: 'pure: no clock, randomness or I/O',
  plain: 'may be async, without Node.js',
  node: 'uses Node.js',
};

function importTable() {
  const known = declarations(parse('test/tidy/imports.ts'));
  const allowed = literal(known.get('importTable'), known);
  for (const name of Object.keys(allowed)) {
    if (folders[name] === undefined)
      throw new Error(`scripts/docs/import-graph.mjs: no purpose for ${name}`);
  }
  return allowed;
}

const isBuilt = (name) => hasSources(`src/${name}`) || hasSources(name);

/** Purpose of each folder, its imports, and whether it is pure. */
export function folderTable() {
  const allowed = importTable();
  const rows = Object.entries(allowed).map(([name, below]) => [
    `\`${name}\``,
    isBuilt(name) ? folders[name].what : `${folders[name].what} _(not built yet)_`,
    below.length === 0 ? 'nothing' : below.join(', '),
    kindOf(name) === 'pure' ? 'pure' : kindOf(name) === 'plain' ? 'no Node.js' : 'Node.js',
  ]);
  return table(['folder', 'purpose', 'may import', 'kind'], rows);
}

const hearsayFolders = {
  wire: 'messages and codecs of the features, codec of member updates',
  root: 'files beside the folders: messages, codec, options, events, timers',
  identity: 'signing and verifying of messages and their data',
  membership: 'member list, updates, suspicions, tombstones, broadcasts',
  probing: 'pings, indirect pings, suspicion timeouts',
  joining: 'join, push-pull, reconnect, rejoin, leave',
  features: 'interface of a feature',
  'features/state': 'state of each node, shared map, large values',
  'features/topics': 'events in the order of their publisher',
  'features/direct': 'messages to one member, and their replies',
  'features/voting': 'votes that choose the one member that runs a job',
  'features/queries': 'questions to many members, and their answers',
};

/** The same for the folders of the hearsay design. */
export function hearsayFolderTable() {
  const known = declarations(parse('test/tidy/imports.ts'));
  const rows = Object.entries(literal(known.get('hearsayTable'), known)).map(([name, below]) => [
    name === 'root' ? 'root' : `\`${name}/\``,
    hearsayFolders[name],
    below.join(', ') || 'nothing',
  ]);
  return table(['folder', 'contains', 'may import'], rows);
}

/** Imports of a folder, without those of its imports. */
function directImports(allowed) {
  return Object.entries(allowed).flatMap(([from, below]) =>
    below
      .filter((to) => !below.some((via) => via !== to && allowed[via].includes(to)))
      .map((to) => ({ from, to })),
  );
}

function floors(allowed) {
  const floor = {};
  const climb = (name) =>
    (floor[name] ??= allowed[name].length === 0 ? 0 : 1 + Math.max(...allowed[name].map(climb)));
  for (const name of Object.keys(allowed)) climb(name);
  return floor;
}

const width = 196;
const height = 54;
const stepX = 220;
const stepY = 100;
const margin = 16;

export function importChart() {
  const allowed = importTable();
  const floor = floors(allowed);
  const top = Math.max(...Object.values(floor));
  const place = (name) => ({
    x: margin + Math.round(folders[name].column * stepX),
    y: margin + (top - floor[name]) * stepY,
  });
  const right = Math.max(...Object.keys(allowed).map((name) => place(name).x)) + width + margin;
  const bottom = margin + top * stepY + height;
  const edges = directImports(allowed).map(({ from, to }) => edge(place(from), place(to)));
  const boxes = Object.keys(allowed).map((name) => box(name, place(name)));
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${right} ${bottom + 56}"\
 role="img" aria-label="Folders of hearsay and their imports">
<!-- made by: npm run docs -->
<style>
${style}
</style>
<defs><marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="8" markerHeight="8"\
 orient="auto"><path class="tip" d="M0 0.5L8 4L0 7.5z"/></marker></defs>
${edges.join('\n')}
${boxes.join('\n')}
${legend(bottom + 26)}
</svg>
`;
}

function edge(from, to) {
  const [x1, y1] = [from.x + width / 2, from.y + height];
  const [x2, y2] = [to.x + width / 2, to.y - 2];
  const bend = (y2 - y1) / 2;
  return `<path class="edge" marker-end="url(#tip)" d="M${x1} ${y1}C${x1} ${y1 + bend} \
${x2} ${y2 - bend} ${x2} ${y2}"/>`;
}

function box(name, { x, y }) {
  const kind = isBuilt(name) ? kindOf(name) : `${kindOf(name)} later`;
  const lines = wrap(folders[name].what, 32);
  const first = lines.length > 1 ? 19 : 23;
  const texts = lines.map(
    (line, i) => `<text x="${x + width / 2}" y="${y + first + 15 + i * 12}">${line}</text>`,
  );
  return `<rect class="${kind}" x="${x}" y="${y}" width="${width}" height="${height}" rx="6"/>\
<text class="name" x="${x + width / 2}" y="${y + first}">${name}</text>${texts.join('')}`;
}

function wrap(text, columns) {
  const lines = [''];
  for (const word of text.split(' ')) {
    const longer = `${lines.at(-1)} ${word}`.trim();
    if (longer.length <= columns) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}

function legend(y) {
  const entries = [...Object.entries(kinds), ['plain later', 'not built yet']];
  return entries
    .map(([kind, what], i) => {
      const x = margin + i * 250;
      return `<rect class="${kind}" x="${x}" y="${y}" width="22" height="14" rx="3"/>\
<text class="legend" x="${x + 30}" y="${y + 11}">${what}</text>`;
    })
    .join('\n');
}

const style = `text { font: 11px system-ui, 'DejaVu Sans', sans-serif; fill: #3d4550;\
 text-anchor: middle; }
.name { font-weight: 600; font-size: 14px; fill: #14181d; }
.legend { text-anchor: start; }
rect { stroke-width: 1.2; }
.pure { fill: #dff1e4; stroke: #3f8f5b; }
.plain { fill: #e4ecfb; stroke: #4c74c4; }
.node { fill: #fbeedb; stroke: #b9822f; }
.later { fill: none; stroke-dasharray: 5 4; }
.edge { fill: none; stroke: #8a929c; stroke-width: 1.2; }
.tip { fill: #8a929c; }
@media (prefers-color-scheme: dark) {
  text { fill: #b4bcc6; }
  .name { fill: #eef1f4; }
  .pure { fill: #16301f; stroke: #5fb37e; }
  .plain { fill: #18253f; stroke: #7b9fe6; }
  .node { fill: #35270f; stroke: #d5a556; }
  .later { fill: none; }
}`;
