/** Churn entries of a timeline: how fast they replace nodes, and when. */
import { parseDuration, parseNumber, parseShare } from '../../core/setting-text.ts';
import { FieldError, type FieldPath } from './field-error.ts';
import { isShare } from './node-names.ts';
import { nodesOf, seedNames } from './scenario-nodes.ts';
import type { Scenario } from './scenario.ts';
import { isChurn, startsOf, type TimelineEntry } from './timeline.ts';

/** Ways in which a replaced node ends. The first is the default. */
export const EXITS = ['crash', 'power-off', 'leave'] as const;

/** One repetition of a churn entry, within the run. */
export interface Churn {
  readonly fromMs: number;
  readonly toMs: number;
  /** Replacements per millisecond. */
  readonly perMs: number;
  readonly exit: (typeof EXITS)[number];
  readonly path: FieldPath;
}

/** Each replacement adds a node to the simulation, which takes memory until the run ends. */
const REPLACEMENTS_MAX = 100_000;

/** Parses `1%/s` or `30/min`. Returns replacements per millisecond. */
export function parseRate(text: string, nodes: number): number | undefined {
  const [, amount = '', unit] = /^(.*)\/\s*(s|min|h)$/.exec(text.trim()) ?? [];
  const count = isShare(amount) ? parseShare(amount)! * nodes : (parseNumber(amount) ?? -1);
  return count >= 0 ? count / parseDuration(`1${unit}`)! : undefined;
}

/** @throws FieldError if a rate is too high */
export function churnsOf(
  entries: readonly TimelineEntry[],
  scenario: Pick<Scenario, 'config' | 'nodes' | 'untilMs'>,
  path: FieldPath,
): Churn[] {
  const { length } = nodesOf(scenario);
  const churns = entries.flatMap((entry, i) =>
    (isChurn(entry) ? startsOf(entry) : []).map((fromMs): Churn => {
      const { exit = EXITS[0], forMs = Infinity, rate } = entry;
      const toMs = Math.min(fromMs + forMs, scenario.untilMs);
      const perMs = parseRate(String(rate), length)!;
      return { fromMs, toMs, perMs, exit: exit as Churn['exit'], path: [...path, i] };
    }),
  );
  if (churns[0] !== undefined && seedNames(scenario).size === length)
    throw new FieldError(churns[0].path, 'churn never replaces a seed: add other nodes');
  const happening = churns.filter(({ fromMs, toMs }) => fromMs < toMs);
  checkRates(happening, length);
  return happening;
}

function checkRates(churns: readonly Churn[], nodes: number): void {
  let inForce: Churn[] = [];
  let replacements = 0;
  for (const churn of churns.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const refuse = (why: string): never => {
      throw new FieldError([...churn.path, 'rate'], why);
    };
    inForce = [...inForce.filter(({ toMs }) => toMs > churn.fromMs), churn];
    const perSecond = inForce.reduce((sum, { perMs }) => sum + 1000 * perMs, 0);
    if (perSecond >= nodes * (1 - Number.EPSILON))
      refuse(`this replaces all ${nodes} nodes within a second: use a lower rate, such as 1%/s`);
    replacements += churn.perMs * (churn.toMs - churn.fromMs);
    if (replacements > REPLACEMENTS_MAX)
      refuse(`this replaces more than ${REPLACEMENTS_MAX} nodes: lower the rate or \`forMs\``);
  }
}
