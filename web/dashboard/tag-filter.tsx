import type { JSX } from 'preact';
import type { Tags } from '../../src/membership/members/member-info.ts';
import { numberText } from '../shared/format.ts';
import { textsOf } from '../shared/language.ts';
import { tagChoices } from './tag-choices.ts';

export interface TagFilterProps {
  /** What the filters have left. */
  readonly items: readonly { readonly tags: Tags }[];
  readonly chosen: Tags;
  readonly onChange: (chosen: Tags) => void;
}

/** A button for each tag, with the number of items that a click leaves. */
export function TagFilter({ items, chosen, onChange }: TagFilterProps): JSX.Element | null {
  const choices = tagChoices(items, chosen);
  if (choices.length === 0) return null;
  const toggle = (key: string, value: string): void => {
    const { [key]: before, ...others } = chosen;
    onChange(before === value ? others : { ...others, [key]: value });
  };
  return (
    <div
      class="row tag-filter"
      role="group"
      aria-label={textsOf({ en: 'Filter by tag', zh: '按标签筛选' })}
    >
      {choices.map(({ key, value, count }) => (
        <button
          key={`${key.length} ${key}${value}`}
          aria-pressed={chosen[key] === value}
          onClick={() => toggle(key, value)}
        >
          <bdi>{`${key}=${value}`.slice(0, LENGTH_MAX)}</bdi> <small>({numberText(count)})</small>
        </button>
      ))}
    </div>
  );
}

/** More characters than a button has room for. */
const LENGTH_MAX = 100;
