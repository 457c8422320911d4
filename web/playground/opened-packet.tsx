/** The packet that people look into: how they reach it, and what it shows. */
import { batch, effect, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { outageAt } from '../../src/lab/playground/clicks.ts';
import { flightMsMax, type Packet } from '../../src/lab/playground/packet-log.ts';
import { fieldName, termOf } from '../../src/lab/playground/packet-words.ts';
import { textsOf } from '../shared/language.ts';
import { clicks, player, shownRuns, type ShownRun } from './playground.ts';
import { fieldsOf, RowTable, wordingOf } from './row-table.tsx';

const TEXTS = {
  en: {
    open: 'Inspect a packet',
    next: 'Next packet',
    title: 'Packet contents',
    close: 'Close the packet',
    arrives: (sent: string, ms: string) => `Sent at ${sent} s, arrives ${ms} ms later.`,
    streamed: (end: string) => `Arrives over TCP at ${end} s.`,
    lost: (sent: string) => `Sent at ${sent} s and lost in transit.`,
    down: (sent: string, to: number) => `Sent at ${sent} s, but n${to} is down and never gets it.`,
    paused: (sent: string, to: number) =>
      `Sent at ${sent} s, but n${to} is paused when it arrives.`,
    rows: 'Payload',
    requests: 'Requested',
    empty: 'This packet carries no updates.',
  },
  zh: {
    open: '查看数据包',
    next: '下一个数据包',
    title: '数据包内容',
    close: '关闭数据包',
    arrives: (sent: string, ms: string) => `第 ${sent} 秒发出，${ms} 毫秒后到达。`,
    streamed: (end: string) => `经 TCP 传输，第 ${end} 秒到达。`,
    lost: (sent: string) => `第 ${sent} 秒发出，在途中丢失。`,
    down: (sent: string, to: number) => `第 ${sent} 秒发出，但 n${to} 已停机，收不到。`,
    paused: (sent: string, to: number) => `第 ${sent} 秒发出，但到达时 n${to} 正处于暂停中。`,
    rows: '携带的内容',
    requests: '请求的内容',
    empty: '没有携带更新。',
  },
};

/** A packet of a run, and a moment at which it is on its way. */
export interface SeenPacket {
  readonly run: ShownRun;
  readonly packet: Packet;
  readonly ms: number;
}

const opened = signal<SeenPacket | undefined>(undefined);

// A packet closes when the page shows another moment or run.
effect(() => {
  if (opened.value === undefined) return;
  const { ms, run } = opened.value;
  if (player.isPlaying.value || player.ms.value !== ms || !shownRuns.value.includes(run))
    closePacket();
});

export function openPacket(seen: SeenPacket): void {
  batch(() => {
    player.pause();
    player.seek(seen.ms);
    opened.value = { ...seen, ms: player.ms.value };
  });
}

export function closePacket(): void {
  opened.value = undefined;
}

export function closeOnEscape({ key }: KeyboardEvent): void {
  if (key === 'Escape') closePacket();
}

export function openedIn(run: ShownRun): Packet | undefined {
  return opened.value?.run === run ? opened.value.packet : undefined;
}

/** Opens the packets in the order of sending, and moves the time on if none is left in view. */
export function NextPacket({ run }: { readonly run: ShownRun }): JSX.Element {
  const texts = textsOf(TEXTS);
  const [search, setSearch] = useState<{ readonly after: Packet | undefined }>();
  const frame = run.session.frame.value;
  useEffect(() => {
    if (search === undefined) return;
    const { closeUp, ms } = frame;
    if (closeUp === undefined || player.isPlaying.value) return setSearch(undefined);
    const isOver = closeUp.quietUntilMs === Infinity && ms <= player.ms.value;
    if (ms !== player.ms.value && !isOver) return; // The frame of this moment is still to come.
    const packet = closeUp.packets.find((other) => isLater(other, search.after));
    if (packet !== undefined) openPacket({ run, packet, ms });
    if (packet !== undefined || isOver) setSearch(undefined);
    else player.seek(closeUp.quietUntilMs + flightMsMax(run.settings) / 4);
  }, [search, frame]);
  const begin = (): void => {
    player.pause();
    if (frame.closeUp?.quietUntilMs === Infinity) player.seek(player.startMs.value);
    setSearch({ after: openedIn(run) });
  };
  return (
    <button class="next-packet" disabled={frame.closeUp === undefined} onClick={begin}>
      {(openedIn(run) ?? search?.after) === undefined ? texts.open : texts.next}
    </button>
  );
}

function isLater(packet: Packet, other: Packet | undefined): boolean {
  return other === undefined || (packet.sentMs - other.sentMs || packet.id - other.id) > 0;
}

export function OpenedPacket(): JSX.Element {
  return <div aria-live="polite">{opened.value && <PacketCard {...opened.value} />}</div>;
}

function PacketCard({ packet, run }: SeenPacket): JSX.Element {
  const texts = textsOf(TEXTS);
  const wording = wordingOf(run);
  const { fields, from, kind, requests = [], rows, to } = packet;
  const card = useRef<HTMLElement>(null);
  useEffect(() => {
    card.current!.scrollIntoView({ block: 'nearest' });
  }, [packet]);
  const close = (): void => {
    card.current!.closest<HTMLElement>('[tabindex]')?.focus();
    closePacket();
  };
  return (
    <section class="packet-card" aria-label={texts.title} ref={card}>
      <button aria-label={texts.close} onClick={close}>
        ✕
      </button>
      <h2>
        {termOf(kind, wording)}{' '}
        <span>
          n{from} → n{to}
        </span>
      </h2>
      <p class={packet.isLost ? 'is-dead' : 'quiet'}>{journeyOf(packet)}</p>
      <dl>
        {fieldsOf([fields]).map((field) => (
          <div key={field}>
            <dt>{fieldName(field, wording)}</dt>
            <dd>{termOf(fields[field]!, wording)}</dd>
          </div>
        ))}
      </dl>
      {rows.length > 0 && <RowTable run={run} caption={texts.rows} rows={rows} />}
      {requests.length > 0 && <RowTable run={run} caption={texts.requests} rows={requests} />}
      {rows.length + requests.length === 0 && <p class="quiet">{texts.empty}</p>}
    </section>
  );
}

function journeyOf({ endMs, isLost, isStreamed, sentMs, to }: Packet): string {
  const texts = textsOf(TEXTS);
  if (isStreamed) return texts.streamed((endMs / 1000).toFixed(2));
  const sent = (sentMs / 1000).toFixed(2);
  if (isLost) return texts.lost(sent);
  const outage = outageAt(clicks.value, to, endMs);
  return outage ? texts[outage](sent, to) : texts.arrives(sent, (endMs - sentMs).toFixed(0));
}
