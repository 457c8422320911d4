import { useSignal, type Signal } from '@preact/signals';
import type { JSX } from 'preact';
import type { Json } from '../../src/features/kit/content.ts';
import { textsOf } from '../shared/language.ts';
import { ActionButton } from './action-button.tsx';
import { useAction } from './agent/use-action.ts';
import { Problem } from './problem.tsx';
import { parseTypedValue } from './typed-value.ts';
import './value-form.css';

const TEXTS = { en: { value: 'Value (string or JSON)' }, zh: { value: '值（文本或 JSON）' } };

export interface ValueFormProps {
  /** Label of the first field, such as a key or a topic. */
  readonly nameLabel: string;
  readonly buttonLabel: string;
  readonly send: (name: string, value: Json) => Promise<unknown>;
}

/** Sends a value under a name. It's empty afterwards, so that Enter can't send it again. */
export function ValueForm({ buttonLabel, nameLabel, send }: ValueFormProps): JSX.Element {
  const texts = textsOf(TEXTS);
  const [name, value] = [useSignal(''), useSignal('')];
  const action = useAction(async () => {
    await send(name.value, parseTypedValue(value.value));
    name.value = value.value = '';
  });
  return (
    <form class="value-form" onSubmit={action.run}>
      <div class="row">
        <Field label={nameLabel} text={name} />
        <Field label={texts.value} text={value} />
        <ActionButton disabled={action.isRunning}>{buttonLabel}</ActionButton>
      </div>
      <Problem error={action.problem} />
    </form>
  );
}

function Field({ label, text }: { label: string; text: Signal<string> }): JSX.Element {
  return (
    <label>
      {label}
      <input
        required
        value={text.value}
        onInput={(event) => (text.value = event.currentTarget.value)}
      />
    </label>
  );
}
