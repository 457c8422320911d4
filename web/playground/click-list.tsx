import { computed } from '@preact/signals';
import type { JSX } from 'preact';
import type { Click } from '../../src/lab/playground/clicks.ts';
import { textsOf } from '../shared/language.ts';
import { EventList } from './event-list.tsx';
import { sceneActions } from './lessons/scene-actions.ts';
import { clicks, hasLog, player, removeClick, settings } from './playground.ts';

const TEXTS = {
  en: {
    title: 'What happens in this run',
    plan: 'Planned actions, earliest first',
    remove: 'Remove',
    publish: (who: string) => `${who} publishes the update`,
    crash: (who: string) => `${who} crashes`,
    'power-off': (who: string) => `${who} loses power`,
    pause: (who: string) => `${who} is paused`,
    resume: (who: string) => `${who} resumes`,
    restart: (who: string) => `${who} restarts`,
    partition: (who: string) => `${who} is cut off from the others`,
    heal: () => 'the network heals',
    nodes: (count: number) => `a group of ${count} nodes`,
  },
  zh: {
    title: '这次运行中发生的事',
    plan: '安排的操作（从早到晚）',
    remove: '删除',
    publish: (who: string) => `${who} 发布消息`,
    crash: (who: string) => `${who} 崩溃`,
    'power-off': (who: string) => `${who} 断电`,
    pause: (who: string) => `${who} 暂停`,
    resume: (who: string) => `${who} 恢复运行`,
    restart: (who: string) => `${who} 重启`,
    partition: (who: string) => `${who.replace(/\d$/, '$& ')}与其他节点断开`,
    heal: () => '网络恢复',
    nodes: (count: number) => `${count} 个节点`,
  },
};

export function clickText(click: Click): string {
  const texts = textsOf(TEXTS);
  const nodes = 'nodes' in click ? click.nodes : [];
  return texts[click.type](nodes.length === 1 ? `n${nodes[0]}` : texts.nodes(nodes.length));
}

/** What people or a lesson do to the cluster, in words and in the order of time. */
const actions = computed((): readonly { atMs: number; text: string; click?: Click }[] => {
  return [
    ...sceneActions(settings.value),
    ...clicks.value.map((click) => ({ atMs: click.atMs, text: clickText(click), click })),
  ].toSorted((a, b) => a.atMs - b.atMs);
});

/** Actions of this run, with those of the past marked, and what the nodes make of them. */
export function ClickList({ isFixed }: { readonly isFixed: boolean }): JSX.Element | null {
  const texts = textsOf(TEXTS);
  if (clicks.value.length === 0 && !hasLog.value) return null;
  return (
    <section class="click-list">
      <h2>{texts.title}</h2>
      <div class="log" role="group" aria-label={texts.title} tabIndex={0}>
        {actions.value.length > 0 && <h3>{texts.plan}</h3>}
        <ol class="clicks">
          {actions.value.map(({ atMs, click, text }) => (
            <li key={click ?? text} class={atMs <= player.ms.value ? '' : 'quiet'}>
              {(atMs / 1000).toFixed(2)} s: {text}{' '}
              {click && !isFixed && (
                <button
                  aria-label={`${texts.remove}: ${text}`}
                  title={texts.remove}
                  onClick={({ currentTarget }) => {
                    focusBeside(currentTarget);
                    removeClick(click);
                  }}
                >
                  ✕
                </button>
              )}
            </li>
          ))}
        </ol>
        <EventList />
      </div>
    </section>
  );
}

/** Moves the focus from a button that will vanish to that of a neighbour, or to the play button. */
function focusBeside(button: HTMLElement): void {
  const item = button.closest('li')!;
  const neighbour = item.nextElementSibling ?? item.previousElementSibling;
  const next = neighbour?.querySelector('button') ?? document.querySelector('.play-bar button');
  (next as HTMLElement).focus();
}
