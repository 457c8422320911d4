import type { ComponentChildren, JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { textsOf } from '../shared/language.ts';
import { ActionButton } from './action-button.tsx';
import { useAction } from './agent/use-action.ts';
import { Problem } from './problem.tsx';

const TEXTS = { en: { cancel: 'Cancel' }, zh: { cancel: '取消' } };

export interface ConfirmedActionProps {
  /** Text of both buttons. */
  readonly label: string;
  /** Says what will happen. */
  readonly consequence: string;
  readonly send: () => Promise<unknown>;
  /** True if it removes something, or can interrupt the cluster. */
  readonly isDangerous?: boolean;
  /** Fields of the form. Invalid ones stop it. */
  readonly children?: ComponentChildren;
}

/** Form that asks before it changes the cluster. */
export function ConfirmedAction(props: ConfirmedActionProps): JSX.Element {
  const { label, consequence, send, children, isDangerous = false } = props;
  const dialog = useRef<HTMLDialogElement>(null);
  const action = useAction(async () => {
    await send();
    dialog.current?.close();
  });
  return (
    <>
      <form
        class="row"
        onSubmit={(event) => {
          event.preventDefault();
          dialog.current?.showModal();
        }}
      >
        {children}
        <ActionButton class={isDangerous ? 'danger' : undefined}>{label}</ActionButton>
      </form>
      <dialog ref={dialog} aria-label={label}>
        <form onSubmit={action.run}>
          <p>
            <bdi>{consequence}</bdi>
          </p>
          <Problem error={action.problem} />
          <div class="row">
            <ActionButton class={isDangerous ? 'main danger' : 'main'} disabled={action.isRunning}>
              {label}
            </ActionButton>
            <button type="button" autofocus={isDangerous} onClick={() => dialog.current?.close()}>
              {textsOf(TEXTS).cancel}
            </button>
          </div>
        </form>
      </dialog>
    </>
  );
}
