import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { textsOf } from '../../shared/language.ts';
import { NumberField } from '../../shared/number-field.tsx';
import { client, info } from '../agent/live-cluster.ts';
import { useAnswer } from '../agent/use-answer.ts';
import { ConfirmedAction } from '../confirmed-action.tsx';
import { SETTINGS_TEXTS } from './settings-texts.ts';

/** Simulates a bad network at this agent. */
export function FaultsPanel(): JSX.Element {
  const texts = textsOf(SETTINGS_TEXTS);
  const [loss, delay] = [useSignal(10), useSignal(0)];
  const changes = useSignal(0);
  const { value } = useAnswer(async () => client.impairments(), [changes.value, info.value]);
  const active = Object.entries(value ?? {}).map(
    ([name, setting]) => `${texts.faultWord(name)}: ${texts.faultWord(String(setting))}`,
  );
  const impair = async (settings: Parameters<typeof client.impair>[0]): Promise<void> => {
    await client.impair(settings);
    changes.value++;
  };
  // The route replaces all faults, including those that this form has no field for.
  const apply = async (): Promise<void> =>
    impair({
      ...(await client.impairments()),
      loss: loss.value / 100 || undefined,
      delayMs: delay.value || undefined,
    });
  return (
    <section class="panel">
      <h2>{texts.faults}</h2>
      {active.length === 0 ? (
        <p class="quiet">{value ? texts.noFaults : '…'}</p>
      ) : (
        <div class="row active-faults">
          {texts.activeFaults(active.join(', '))}
          <ConfirmedAction
            label={texts.end}
            consequence={texts.endAsk}
            send={async () => impair({})}
          />
        </div>
      )}
      <ConfirmedAction
        isDangerous
        label={texts.apply}
        consequence={texts.applyAsk(loss.value, delay.value)}
        send={apply}
      >
        <span>
          {texts.loss}{' '}
          <NumberField
            label={texts.loss}
            value={loss.value}
            min={0}
            max={100}
            onChange={(value) => (loss.value = value)}
          />
        </span>
        <span>
          {texts.delay}{' '}
          <NumberField
            label={texts.delay}
            value={delay.value}
            min={0}
            max={10_000}
            onChange={(value) => (delay.value = value)}
          />
        </span>
      </ConfirmedAction>
    </section>
  );
}
