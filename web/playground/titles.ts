import { PRESETS, type PresetName } from '../../src/lab/playground/presets.ts';
import { comparedBy, type Rival } from '../../src/lab/playground/rival.ts';
import { textsOf } from '../shared/language.ts';
import { rival, type ShownRun } from './playground.ts';

const TEXTS = {
  en: {
    textbook: 'Textbook',
    push: 'push',
    pull: 'pull',
    'push-pull': 'push-pull',
    'anti-entropy': 'anti-entropy',
    rumor: 'rumor mongering',
  },
  zh: {
    textbook: '教科书',
    push: '推',
    pull: '拉',
    'push-pull': '推拉',
    'anti-entropy': '反熵',
    rumor: '谣言传播',
  },
};

/** Name of a system, mode or spread. */
export function titleOf(choice: Rival): string {
  return isPreset(choice) && choice !== 'textbook' ? PRESETS[choice].title : textsOf(TEXTS)[choice];
}

/** The choice that tells a run from its rival. */
export function choiceOf({ settings }: ShownRun): Rival {
  return settings[comparedBy(rival.value)];
}

export function runTitle(run: ShownRun): string {
  return titleOf(choiceOf(run));
}

function isPreset(choice: Rival): choice is PresetName {
  return choice in PRESETS;
}
