/** Keeps the address of the page and the run alike, so that a copied address is this run. */
import { effect, signal } from '@preact/signals';
import { linkOf, parseLink } from '../../src/lab/playground/link.ts';
import { clicks, openRun, rival, settings } from './playground.ts';
import { VERSION } from './version.ts';

/** Browsers refuse more than a few changes each second. */
const WRITE_AFTER_MS = 300;

/** Says what is wrong with the opened link. */
export const linkProblem = signal<string | undefined>(undefined);
/** Build that made the opened link, if it is another one. */
export const otherBuild = signal<string | undefined>(undefined);

/** Returns the full address of the current run. */
export function currentLink(): string {
  return new URL(currentHash(), location.href).href;
}

export function startAddress(): void {
  openLink();
  addEventListener('hashchange', openLink);
  let timer: ReturnType<typeof setTimeout> | undefined;
  effect(() => {
    const hash = currentHash();
    clearTimeout(timer);
    timer = setTimeout(() => history.replaceState(null, '', hash), WRITE_AFTER_MS);
  });
}

function openLink(): void {
  linkProblem.value = undefined;
  if (location.hash === '') return;
  try {
    const run = parseLink(location.hash);
    openRun(run);
    otherBuild.value = run.build === '' || run.build === VERSION ? undefined : run.build;
  } catch (error) {
    linkProblem.value = (error as Error).message;
  }
}

function currentHash(): string {
  return linkOf({
    settings: settings.value,
    clicks: clicks.value,
    rival: rival.value,
    build: VERSION,
  });
}
