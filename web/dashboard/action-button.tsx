import type { ComponentChildren, JSX } from 'preact';

/**
 * Submits a form that changes the cluster. It ignores the second click of a double click, because
 * by then the request may have finished, or another button may be under the mouse.
 */
export function ActionButton(props: {
  readonly class?: string | undefined;
  readonly disabled?: boolean;
  readonly children: ComponentChildren;
}): JSX.Element {
  return (
    <button
      {...props}
      onClick={(event) => {
        if (event.detail > 1) event.preventDefault();
      }}
    />
  );
}
