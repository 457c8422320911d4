/** Plays the steps that have a model of their own instead of a simulated cluster. */
import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { MODEL_STEP_MS, type LessonChoice } from '../../../src/lab/playground/lessons/lessons.ts';
import { Player } from '../player.ts';

export interface ModelProps {
  readonly choice: LessonChoice;
  /** They stand below the picture. */
  readonly children: ComponentChildren;
}

export const modelPlayer = new Player(signal(0));
modelPlayer.setSpeed(1);
modelPlayer.hasEnded.value = true;

/** Rewinds for each choice. Returns how many rounds or messages have passed, with a fraction. */
export function useModelTime(choice: LessonChoice, last: number): number {
  useLayoutEffect(() => {
    // The end lies after the last moment, so that only playing through reveals the answer.
    modelPlayer.endMs.value = last * MODEL_STEP_MS + 1;
    return () => modelPlayer.pauseAt(0);
  }, [choice]);
  return Math.min(last, modelPlayer.ms.value / MODEL_STEP_MS);
}
