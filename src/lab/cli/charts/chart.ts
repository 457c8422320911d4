/** A chart: a Vega-Lite specification with the texts around it. */
export interface Chart {
  readonly title: string;
  /** What the chart shows, in one plain sentence below the title. */
  readonly subtitle?: string;
  /** Explains the marks. It is the first line of the small print below the plot. */
  readonly caption: string;
  /** Settings and caveats, after the caption. A line break starts a new paragraph. */
  readonly footnote?: string;
  readonly hasTheory?: boolean;
  /** Vega-Lite, without the common style. */
  readonly spec: Readonly<Record<string, unknown>>;
}

/** The inside of a hollow marker. On a dark page, it is dark. */
export const PAPER = '#ffffff';

/** A panel for each value of the field, in the order of the data. */
export function panelsBy<T extends object>(field: keyof T & string, data: readonly T[]): object {
  const sort = [...new Set(data.map((one) => one[field]))];
  return { field, type: 'nominal', title: null, sort };
}
