import type { JSX } from 'preact';
import { useId, useLayoutEffect, useState } from 'preact/hooks';
import { textsOf } from './language.ts';
import './number-field.css';

export interface NumberRange {
  readonly min: number;
  readonly max: number;
  /** Smallest difference between two values. Default: 1. */
  readonly step?: number;
}

export interface NumberFieldProps extends NumberRange {
  readonly label: string;
  /** Undefined shows an empty field. */
  readonly value: number | undefined;
  readonly onChange: (value: number) => void;
}

const TEXTS = {
  en: (min: string, max: string) => `Enter a number from ${min} to ${max}.`,
  zh: (min: string, max: string) => `请输入 ${min} 到 ${max}。`,
};

/** Time without typing after which a value counts as complete: "2" is not yet "200". */
const PAUSE_MS = 600;

/**
 * A number that people type. Reports only valid values, says which ones are, and stops a form. A
 * value is complete after Enter, a pause, or when people leave the field.
 */
export function NumberField(props: NumberFieldProps): JSX.Element {
  const { label, value, min, max, step = 1 } = props;
  const text = value === undefined ? '' : String(value);
  const [draft, setDraft] = useState(text);
  useLayoutEffect(() => setDraft(text), [text]);
  const report = (): void => {
    if (Number(draft) !== value && isInRange(draft, props)) props.onChange(Number(draft));
  };
  // Not `useEffect`: until the next paint, the timer of the previous draft could still fire.
  useLayoutEffect(() => {
    const timer = setTimeout(report, PAUSE_MS);
    return () => clearTimeout(timer);
  }, [draft]);
  const id = useId();
  const isValid = draft === text || isInRange(draft, props);
  const hint = textsOf(TEXTS)(min.toLocaleString('en'), max.toLocaleString('en'));
  return (
    <span class="number-field">
      <input
        ref={(input) => input?.setCustomValidity(isValid ? '' : hint)}
        type="number"
        aria-label={label}
        aria-invalid={!isValid}
        aria-describedby={isValid ? undefined : id}
        {...{ min, max, step }}
        value={draft}
        style={{ width: `calc(${longest(props)}ch + 2rem)` }}
        onInput={({ currentTarget }) => setDraft(currentTarget.value)}
        onKeyDown={({ key }) => {
          if (key === 'Enter') report();
          if (key === 'Escape') setDraft(text);
        }}
        onBlur={({ currentTarget }) => {
          report();
          if (!isValid && currentTarget.form === null) setDraft(text); // A form asks for a new one.
        }}
      />
      {!isValid && (
        <span id={id} role="alert" class="number-hint">
          {hint}
        </span>
      )}
    </span>
  );
}

function isInRange(text: string, { min, max, step = 1 }: NumberRange): boolean {
  const number = Number(text);
  const steps = number / step;
  const isWhole = Math.abs(steps - Math.round(steps)) < 1e-6;
  return text.trim() !== '' && number >= min && number <= max && isWhole;
}

/** Number of characters of the longest value, such as 94.9. */
function longest({ min, max, step = 1 }: NumberRange): number {
  return Math.max(...[min, max, max - step].map((value) => String(value).length));
}

/** A number with a slider, which offers round values. */
export function SliderField(
  props: NumberFieldProps & {
    readonly value: number;
    readonly unit?: string;
    /** Gives small values as much room as large ones. */
    readonly isLogarithmic?: boolean;
  },
): JSX.Element {
  const { label, value, unit } = props;
  const values = sliderValues(props);
  const position = values.findLastIndex((offered) => offered <= value);
  return (
    <div class="slider-field">
      <span>{label}</span>
      <span class="row">
        <NumberField {...props} label={unit === undefined ? label : `${label} (${unit})`} />
        {unit !== undefined && <span class="quiet">{unit}</span>}
      </span>
      <input
        type="range"
        aria-label={label}
        aria-valuetext={`${value} ${unit ?? ''}`}
        min={0}
        max={values.length - 1}
        value={position}
        onInput={({ currentTarget }) => props.onChange(values[Number(currentTarget.value)]!)}
      />
    </div>
  );
}

/** Steps of about 25 %, which are easy to read. */
const ROUND = [1, 1.2, 1.5, 2, 2.5, 3, 4, 5, 6, 8];

function sliderValues({
  min,
  max,
  isLogarithmic = false,
}: NumberRange & { readonly isLogarithmic?: boolean }): readonly number[] {
  if (!isLogarithmic) return Array.from({ length: max - min + 1 }, (_, i) => min + i);
  const decades = Array.from({ length: String(max).length }, (_, i) => 10 ** i);
  const values = decades.flatMap((decade) => ROUND.map((factor) => factor * decade));
  const between = values.filter((value) => value > min && value < max && Number.isInteger(value));
  return [min, ...between, max];
}
