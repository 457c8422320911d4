import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { Moment } from '../../../src/lab/playground/lessons/moment.ts';
import { textsOf } from '../../shared/language.ts';
import type { Player } from '../player.ts';
import { selected } from '../playground.ts';
import { zh } from './chinese.ts';
import { en } from './english.ts';

/** Tells the last decisive moment up to the shown time, and leads to the next or to the answer. */
export function Story(props: {
  /** Undefined while they are searched. */
  readonly moments: readonly Moment[] | undefined;
  readonly player: Player;
  readonly onEnd: () => void;
}): JSX.Element {
  const { moments = [], onEnd, player } = props;
  const texts = textsOf({ en, zh });
  const index = moments.findLastIndex(({ atMs }) => atMs <= player.ms.value);
  const [moment, next] = [moments[index], moments[index + 1]];
  const isStop = moment?.atMs === player.ms.value;
  const isReady = props.moments !== undefined;
  const isLast = isReady && next === undefined;
  const hasEnded = isLast && player.isAtEnd && !isStop;
  useEffect(() => {
    if (isStop && moment.node !== undefined) selected.value = moment.node;
  }, [isStop, moment]);
  useEffect(() => {
    if (hasEnded) onEnd();
  }, [hasEnded]);
  const story = useRef<HTMLDivElement>(null);
  // On a narrow screen the story stays in view, but the picture may have scrolled away.
  const showPicture = (): void =>
    story.current!.parentElement!.scrollIntoView({ block: 'nearest' });
  const proceed = (): void => {
    if (next === undefined) return onEnd();
    showPicture();
    player.playTo(next.atMs);
  };
  return (
    <div class="story" ref={story}>
      <p class={isStop ? '' : 'quiet'} aria-live="polite">
        {moment === undefined ? texts.opening : textsOf(moment)}
      </p>
      <div class="moments">
        {moments.map(({ atMs }, i) => (
          <button
            key={i}
            aria-label={texts.moment(i + 1)}
            aria-current={i === index}
            onClick={() => {
              showPicture();
              player.pauseAt(atMs);
            }}
          >
            {i + 1}
          </button>
        ))}
      </div>
      <button class="main" disabled={!isReady} onClick={proceed}>
        {isLast ? texts.reveal : index < 0 ? texts.start : texts.proceed}
      </button>
    </div>
  );
}
