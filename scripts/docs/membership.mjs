// Merge order and length of a suspicion, computed by the code that decides them.
import { compiled } from './files.mjs';
import { commentTables } from './syntax.mjs';
import { table } from './table.mjs';

const statuses = ['alive', 'suspect', 'dead', 'left', 'evicted'];
const incarnations = [
  [4, 'lower'],
  [5, 'equal'],
  [6, 'higher'],
];

/** From the comment of the source. */
export function mergeOrder() {
  const [{ head, rows }] = commentTables('src/membership/members/merge-order.ts');
  return table(head, rows);
}

/** With which incarnation a received status (columns) replaces the known one (rows). */
export async function mergeTable() {
  const { compareUpdates } = await compiled('membership/members/merge-order.js');
  const { makeMemberInfo } = await compiled('membership/members/member-info.js');
  const info = (incarnation) =>
    makeMemberInfo({
      name: 'a',
      nodeId: '0000000000000001',
      peer: 0,
      generation: 1,
      firstGeneration: 1,
      incarnation,
      streams: 'yes',
      tags: {},
      slot: 0,
      bytes: 0,
    });
  const rows = statuses.map((known) => [
    `**${known}**`,
    ...statuses.map((received) =>
      words(
        incarnations
          .filter(([one]) => compareUpdates(info(one), received, info(5), known) > 0)
          .map(([, word]) => word),
      ),
    ),
  ]);
  return table(['known ↓ received →', ...statuses], rows);
}

function words(winning) {
  if (winning.length === incarnations.length) return 'always';
  return winning.length === 0 ? 'never' : winning.join(' or ');
}

/** Suspicion timeouts of the preset `lan`, by live members and accusers. */
export async function suspicionTable() {
  const { suspicionTimeoutMs, suspicionTimeoutMinMs } = await compiled(
    'membership/swim/suspicion.js',
  );
  const { PRESETS } = await compiled('membership/contract/config.js');
  const silent = (count) => accusers(count, 'silence');
  const rows = [3, 10, 100, 1000, 10_000].map((live) => {
    const options = suspicionOptions(PRESETS.lan);
    return [
      live.toLocaleString('en'),
      seconds(suspicionTimeoutMinMs(options, live)),
      ...[1, 2, 3, 4].map((count) => seconds(suspicionTimeoutMs(options, live, silent(count)))),
      seconds(suspicionTimeoutMs(options, live, accusers(3, 'refused'))),
    ];
  });
  const head = ['live', 'Min', '1 accuser', '2 accusers', '3 accusers', '4 accusers', '3 refused'];
  return table(head, rows, { right: head.map(() => true) });
}

/** Min and Max of each preset. */
export async function suspicionPresets() {
  const { suspicionTimeoutMinMs } = await compiled('membership/swim/suspicion.js');
  const { PRESETS } = await compiled('membership/contract/config.js');
  const sizes = [10, 100, 1000];
  const rows = ['lan', 'wan', 'local'].map((name) => {
    const options = suspicionOptions(PRESETS[name]);
    const spans = sizes.map((live) => {
      const minMs = suspicionTimeoutMinMs(options, live);
      return `${seconds(minMs)} … ${seconds(minMs * options.beta)}`;
    });
    return [`\`${name}\``, ...spans];
  });
  return table(['preset', ...sizes.map((live) => `N = ${live.toLocaleString('en')}`)], rows);
}

function suspicionOptions(preset) {
  return {
    intervalMs: preset.probeIntervalMs,
    alpha: preset.suspicionAlpha,
    beta: preset.suspicionBeta,
    confirmations: preset.confirmations,
    refusal: preset.refusal,
  };
}

function accusers(count, met) {
  return Array.from({ length: count }, (_, i) => ({ by: `n${i}`, met }));
}

function seconds(ms) {
  return `${(ms / 1000).toFixed(1)} s`;
}
