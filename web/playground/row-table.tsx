import type { JSX } from 'preact';
import { packetDesign } from '../../src/lab/playground/packet-log.ts';
import {
  fieldName,
  termOf,
  type Field,
  type Row,
  type Wording,
} from '../../src/lab/playground/packet-words.ts';
import { language } from '../shared/language.ts';
import type { ShownRun } from './playground.ts';

/** Fields whose text comes from the nodes, and so is never translated. */
const DATA_FIELDS = new Set<Field>(['name', 'key', 'value', 'lock']);
/** Fields whose text has a colour. */
const STATE_FIELDS = new Set<Field>(['status', 'verdict', 'decided', 'health']);

/** Members or records, of a node or in a packet, in the words of the run's system. */
export function RowTable(props: {
  readonly run: ShownRun;
  readonly caption: string | undefined;
  readonly rows: readonly Row[];
  /** Replace the usual names of these columns. */
  readonly headings?: Row | undefined;
  /** True for each row that stands out. */
  readonly marks?: readonly boolean[];
}): JSX.Element {
  const { caption, headings, marks = [], rows } = props;
  const wording = wordingOf(props.run);
  const fields = fieldsOf(rows);
  return (
    <table>
      {caption !== undefined && <caption>{caption}</caption>}
      <thead>
        <tr>
          {fields.map((field) => (
            <th key={field}>{headings?.[field] ?? fieldName(field, wording)}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {[...rows.entries()]
          .toSorted(([, a], [, b]) => byName(a, b))
          .map(([i, row]) => (
            <tr key={i} class={marks[i] === true ? 'changed' : ''}>
              {fields.map((field) => (
                <td
                  key={field}
                  class={STATE_FIELDS.has(field) ? `is-${row[field]}` : `field-${field}`}
                >
                  {DATA_FIELDS.has(field) ? row[field] : termOf(row[field] ?? '', wording)}
                </td>
              ))}
            </tr>
          ))}
      </tbody>
    </table>
  );
}

export function fieldsOf(rows: readonly Row[]): readonly Field[] {
  return [...new Set(rows.flatMap((row) => Object.keys(row) as Field[]))];
}

export function wordingOf({ settings }: ShownRun): Wording {
  return { design: packetDesign(settings), language: language.value };
}

/** Puts n2 before n10. */
function byName(first: Row, second: Row): number {
  const [a, b] = [String(first.name), String(second.name)];
  return a.length - b.length || a.localeCompare(b);
}
