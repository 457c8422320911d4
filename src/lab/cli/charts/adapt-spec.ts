/** Changes that apply to the Vega-Lite specification of every chart. */
import type { Chart } from './chart.ts';
import { BAR_SHARE, ROW_HEIGHT } from './row-charts.ts';

type Spec = Chart['spec'];

/** Ends the title of each logarithmic axis with the note, and that of no other axis. */
export function withScaleNotes(spec: Spec, note: string): Spec {
  return mapParts(spec, (part, key) => {
    const scale = (part['scale'] as Spec | null | undefined)?.['type'];
    const isLog = scale === 'log' || scale === 'symlog';
    const { title = isLog ? part['field'] : undefined } = part;
    if ((key !== 'x' && key !== 'y') || typeof title !== 'string') return part;
    return { ...part, title: title.replace(note, '') + (isLog ? note : '') };
  });
}

/** Hides ticks such as 2.5 on each axis with `tickMinStep: 1`, because Vega can still draw them. */
export function withWholeTicks(spec: Spec): Spec {
  const ifWhole = { condition: { test: 'datum.value % 1', value: 0 }, value: 1 };
  return mapParts(spec, (part) =>
    part['tickMinStep'] === 1
      ? {
          ...part,
          format: ',d',
          labelExpr: "datum.value % 1 ? '' : datum.label",
          tickOpacity: ifWhole,
          gridWidth: ifWhole,
        }
      : part,
  );
}

/** Puts all panels in one column, each `width` pixels wide. */
export function inOneColumn(spec: Spec, width: number): Spec {
  return mapParts(spec, ({ hconcat, ...part }, key) => {
    const facet = part['facet'] as Spec | undefined;
    return {
      ...part,
      ...(key !== 'mark' && typeof part['width'] === 'number' && { width }),
      ...('columns' in part && { columns: 1 }),
      ...(hconcat !== undefined && { vconcat: hconcat }),
      ...(facet && !('row' in facet) && { facet: facet['column'] ?? facet, columns: 1 }),
    };
  });
}

/** Writes the name of each row above it, because a phone has no room beside it. */
export function withNamesAbove(spec: Spec): Spec {
  const axis = {
    labelAlign: 'left',
    labelPadding: -4,
    labelOffset: -17,
    labelLimit: 0,
    labelFontSize: 12,
    ticks: false,
  };
  return mapParts(spec, (part, key) => {
    if (key === 'y' && (part['field'] === 'row' || part['field'] === 'setting'))
      return { ...part, axis };
    if (key !== 'height') return part;
    if (part['step'] === ROW_HEIGHT) return { step: 44 };
    return part['band'] === BAR_SHARE ? { band: 0.4 } : part;
  });
}

/** Changes each object in the specification, from the inside. Data stay as they are. */
function mapParts(spec: Spec, change: (part: Spec, key: string) => Spec): Spec {
  const visit = (value: unknown, key: string): unknown => {
    if (typeof value !== 'object' || value === null || key === 'data') return value;
    if (Array.isArray(value)) return value.map((item) => visit(item, key));
    const entries = Object.entries(value).map(([name, item]) => [name, visit(item, name)] as const);
    return change(Object.fromEntries(entries), key);
  };
  return visit(spec, '') as Spec;
}
