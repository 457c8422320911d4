/** Keeps the address of the page and the run alike, so that a copied address is this run. */
import { batch, effect, signal } from '@preact/signals';
import { isLessonLink, parseLessonLink } from '../../src/lab/playground/lessons/lesson-link.ts';
import { lessonRun, STEPS, type LessonChoice } from '../../src/lab/playground/lessons/lessons.ts';
import { linkOf, parseLink } from '../../src/lab/playground/link.ts';
import { clicks, openRun, player, rival, settings, speedAtStart } from './playground.ts';
import { VERSION } from './version.ts';

/** Browsers refuse more than a few changes each second. */
const WRITE_AFTER_MS = 300;

/** What the page shows: the list of lessons, one of them, or the free experiment. */
export const view = signal<'list' | LessonChoice | 'free'>('list');
/** Leads back to the last free experiment. */
export const freeLink = signal('#v1');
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
    clearTimeout(timer);
    if (view.value !== 'free') return;
    const hash = currentHash();
    freeLink.value = hash;
    timer = setTimeout(() => history.replaceState(null, '', hash), WRITE_AFTER_MS);
  });
}

function openLink(): void {
  const { hash } = location;
  batch(() => {
    linkProblem.value = undefined;
    otherBuild.value = undefined;
    view.value = 'list';
    try {
      if (isLessonLink(hash)) openLesson(parseLessonLink(hash));
      else if (hash !== '') openExperiment(hash);
    } catch (error) {
      linkProblem.value = (error as Error).message;
      if (!isLessonLink(hash)) openExperiment('#v1');
    }
    if (view.value === 'list') player.pause();
  });
}

function openLesson(choice: LessonChoice): void {
  view.value = choice;
  const run = lessonRun(choice);
  if (run !== undefined) openRun(run);
  player.pause();
  player.setSpeed(STEPS[choice.step].speed ?? 1);
}

function openExperiment(link: string): void {
  const run = parseLink(link);
  view.value = 'free';
  openRun(run);
  player.setSpeed(speedAtStart(run.settings));
  if (run.build !== '' && run.build !== VERSION) otherBuild.value = run.build;
}

function currentHash(): string {
  return linkOf({
    settings: settings.value,
    clicks: clicks.value,
    rival: rival.value,
    build: VERSION,
  });
}
