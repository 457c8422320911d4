import type { JSX } from 'preact';
import { isCloseUp } from '../../src/lab/playground/settings.ts';
import { PlayBar } from './play-bar.tsx';
import { player, settings } from './playground.ts';

/** Controls the run that the browser simulates. */
export function RunBar(): JSX.Element {
  const { value } = settings;
  return <PlayBar player={player} intervalMs={value.intervalMs} hasPackets={isCloseUp(value)} />;
}
