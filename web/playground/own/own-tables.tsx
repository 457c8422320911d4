import type { JSX } from 'preact';
import { textBytes } from '../../../src/core/index.ts';
import { printable } from '../../../src/core/printable.ts';
import { secondsOf } from '../../../src/lab/own/own-file.ts';
import type { OwnPacket, OwnRecording } from '../../../src/lab/own/own-recording.ts';
import type { Table } from '../../../src/lab/own/views.ts';
import { textsOf } from '../../shared/language.ts';
import { hasState, opened, selected, tables, views } from './own-state.ts';
import { OWN_TEXTS } from './own-texts.ts';
import { COLUMNS_MAX, StateTable, TableHead } from './state-table.tsx';

/** The opened packet, and the tables of all nodes: one row for each. */
export function OwnTables({ run }: { readonly run: OwnRecording }): JSX.Element {
  const packet = run.packets[opened.value ?? -1];
  return (
    <section class="panel tables" tabIndex={0}>
      {packet && <PacketCard packet={packet} />}
      {tables.value.map((table) => (
        <AllRows key={table} run={run} table={table} />
      ))}
      {hasState.value && <StateTable names={run.names} />}
      {tables.value.length === 0 && !hasState.value && (
        <p class="quiet">{textsOf(OWN_TEXTS).noTables}</p>
      )}
    </section>
  );
}

function AllRows({
  run: { faults, names },
  table,
}: {
  readonly run: OwnRecording;
  readonly table: Table;
}): JSX.Element {
  const texts = textsOf(OWN_TEXTS);
  const rows = names.map((name) => views.value.running.get(name)?.[table]);
  // Only the first few columns fit, so nodes with a fault come first.
  const failing = faults.flatMap(
    (fault) => (fault.type !== 'command' && 'node' in fault && fault.node) || [],
  );
  const all =
    table === 'members'
      ? [...new Set([...failing, ...names])]
      : [...new Set(rows.flatMap((row) => [...(row?.keys() ?? [])]))].sort();
  const keys = all.slice(0, COLUMNS_MAX);
  const cell = (value = '–'): JSX.Element => (
    <td class={table === 'members' ? `is-${value}` : ''} title={printable(value)}>
      {printable(value)}
    </td>
  );
  return (
    <>
      <h2>{texts.tables[table]}</h2>
      <table>
        <TableHead columns={keys} />
        <tbody>
          {rows.map((row, i) => (
            <tr key={i} class={i === selected.value ? 'changed' : ''}>
              <th scope="row">{printable(names[i]!)}</th>
              {row ? (
                keys.map((key) => cell(row.get(key)))
              ) : (
                <td class="quiet" colSpan={keys.length}>
                  {texts.looks.down}
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
      {all.length > keys.length && <p class="quiet">{texts.moreKeys(all.length - keys.length)}</p>}
    </>
  );
}

function PacketCard({ packet }: { readonly packet: OwnPacket }): JSX.Element {
  const texts = textsOf(OWN_TEXTS);
  const { from, json, latencyMs, sentMs, to } = packet;
  return (
    <div class="packet-card">
      <button aria-label={texts.close} onClick={() => (opened.value = undefined)}>
        ✕
      </button>
      <h2>
        {printable(`${from} → ${to}`)}
        <span>
          {secondsOf(sentMs)} s, {texts.bytes(textBytes(json))}
          {latencyMs < 0 && `, ${texts.lostPacket}`}
        </span>
      </h2>
      <code>{printable(json)}</code>
    </div>
  );
}
