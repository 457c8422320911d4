import type { JSX } from 'preact';
import { textsOf } from '../shared/language.ts';
import { SPEEDS, type Player } from './player.ts';

const TEXTS = {
  en: {
    play: 'Play',
    pause: 'Pause',
    back: 'Back one round',
    forward: 'Forward one round',
    speed: 'Speed',
    packets: 'By packet',
    time: 'Time',
  },
  zh: {
    play: '播放',
    pause: '暂停',
    back: '后退一轮',
    forward: '前进一轮',
    speed: '速度',
    packets: '逐包慢放',
    time: '时间',
  },
};

export function PlayBar(props: {
  readonly player: Player;
  /** Length of a round. */
  readonly intervalMs: number;
  /** True offers slow motion for packets. */
  readonly hasPackets?: boolean;
}): JSX.Element {
  const { hasPackets = false, intervalMs, player } = props;
  const texts = textsOf(TEXTS);
  const { ms, endMs, isPlaying } = player;
  return (
    <div class="play-bar row">
      <button class="main" onClick={() => (isPlaying.value ? player.pause() : player.play())}>
        {isPlaying.value ? texts.pause : texts.play}
      </button>
      <button
        aria-label={texts.back}
        title={texts.back}
        onClick={() => player.step(-1, intervalMs)}
      >
        ◂◂
      </button>
      <button
        aria-label={texts.forward}
        title={texts.forward}
        onClick={() => player.step(1, intervalMs)}
      >
        ▸▸
      </button>
      <input
        type="range"
        class="time"
        aria-label={texts.time}
        aria-valuetext={`${(ms.value / 1000).toFixed(1)} s`}
        min={0}
        max={endMs.value}
        disabled={endMs.value === 0}
        step={1}
        value={ms.value}
        onInput={({ currentTarget }) => {
          player.pause();
          player.seek(Number(currentTarget.value));
        }}
      />
      <output aria-live="off">{(ms.value / 1000).toFixed(2)} s</output>
      <select
        aria-label={texts.speed}
        value={player.chosenSpeed}
        onChange={({ currentTarget: { value } }) =>
          player.setSpeed(value === 'packets' ? value : Number(value))
        }
      >
        {hasPackets && <option value="packets">{texts.packets}</option>}
        {SPEEDS.map((factor) => (
          <option key={factor} value={factor}>
            {factor}×
          </option>
        ))}
      </select>
    </div>
  );
}
