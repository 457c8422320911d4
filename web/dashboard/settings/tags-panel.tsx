import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { textsOf } from '../../shared/language.ts';
import { client, info, members } from '../agent/live-cluster.ts';
import { ConfirmedAction } from '../confirmed-action.tsx';
import { tagChanges, tagLine, wrongTagLine, type Tag } from './parse-tags.ts';
import { SETTINGS_TEXTS } from './settings-texts.ts';

export function TagsPanel(): JSX.Element {
  const texts = textsOf(SETTINGS_TEXTS);
  const name = info.value?.name ?? '';
  /** The text, and the tags that it started from. Undefined until a person changes it. */
  const edited = useSignal<{ text: string; shown: readonly Tag[] } | undefined>(undefined);
  const shown = edited.value?.shown ?? Object.entries(members.value.get(name)?.tags ?? {});
  const text = edited.value?.text ?? shown.map(tagLine).join('\n');
  const wrong = wrongTagLine(text);
  const save = async (): Promise<void> => {
    const { remove, set } = tagChanges(text, shown);
    await client.changeTags(set, remove);
    edited.value = undefined;
  };
  return (
    <section class="panel">
      <h2>{texts.tags}</h2>
      <ConfirmedAction label={texts.save} consequence={texts.saveAsk(name)} send={save}>
        <label class="wide">
          <span class="quiet">{texts.tagsHint}</span>
          <textarea
            ref={(field) =>
              field?.setCustomValidity(wrong === undefined ? '' : texts.wrongTag(wrong))
            }
            rows={Math.min(12, Math.max(3, text.split('\n').length))}
            value={text}
            onInput={(event) => (edited.value = { text: event.currentTarget.value, shown })}
          />
        </label>
      </ConfirmedAction>
    </section>
  );
}
