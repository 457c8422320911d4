import type { JSX } from 'preact';
import { PRESETS, type PresetName } from '../../src/lab/playground/presets.ts';
import { rivalsOf, type Rival } from '../../src/lab/playground/rival.ts';
import { hasSetting, SPREADS } from '../../src/lab/playground/settings.ts';
import { RUMOR_MODES } from '../../src/systems/rumor/config.ts';
import { textsOf } from '../shared/language.ts';
import { change, compareWith, rival, settings } from './playground.ts';
import { titleOf } from './titles.ts';

const TEXTS = {
  en: {
    preset: 'System',
    mode: 'Direction',
    spread: 'Style',
    rival: 'Compare with',
    none: 'nothing',
  },
  zh: { preset: '系统', mode: '方向', spread: '传播方式', rival: '对比', none: '无' },
};

/** How the nodes gossip, and what that is compared with. */
export function Choices(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { value } = settings;
  return (
    <div class="choices">
      <Choice
        label={texts.preset}
        value={value.preset}
        options={Object.keys(PRESETS) as PresetName[]}
        onChange={(preset) => change({ preset })}
      />
      {hasSetting(value, 'mode') && (
        <Choice
          label={texts.mode}
          value={value.mode}
          options={RUMOR_MODES}
          onChange={(mode) => change({ mode })}
        />
      )}
      {hasSetting(value, 'spread') && (
        <Choice
          label={texts.spread}
          value={value.spread}
          options={SPREADS}
          onChange={(spread) => change({ spread })}
        />
      )}
      <Choice
        label={texts.rival}
        value={rival.value}
        options={[undefined, ...rivalsOf(value)]}
        onChange={compareWith}
      />
    </div>
  );
}

function Choice<T extends Rival | undefined>(props: {
  readonly label: string;
  readonly value: T;
  readonly options: readonly T[];
  readonly onChange: (value: T) => void;
}): JSX.Element {
  const { label, onChange, options, value } = props;
  return (
    <label>
      <span class="quiet">{label}</span>
      <select
        value={value ?? ''}
        onChange={({ currentTarget }) => onChange(options[currentTarget.selectedIndex]!)}
      >
        {options.map((option) => (
          <option key={option} value={option ?? ''}>
            {option === undefined ? textsOf(TEXTS).none : titleOf(option)}
          </option>
        ))}
      </select>
    </label>
  );
}
