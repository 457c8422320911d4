/** `hearsay sim search --design FILE`: stops at the first violation, and tells its story. */
import type { Command } from 'commander';
import { BUILD } from '../../../live/version.ts';
import type { FaultName } from '../../own/fault-episodes.ts';
import type { OwnDesign } from '../../own/own-design.ts';
import { FileError } from '../../own/own-file.ts';
import { OwnSearch, type Finding } from '../../own/own-search.ts';
import { examine } from '../../own/problems.ts';
import { storyOf } from '../../own/story.ts';
import type { Progress } from '../progress/progress.ts';
import { printText } from '../runner/result-files.ts';
import { saveFinding, shrinkOptions } from './search-findings.ts';
import type { SavedFinding, SearchFlags, SearchResult } from './search-findings.ts';
import { wrapped } from '../text/results.ts';
import { withFreshFile } from '../own/loaded-design.ts';
import { OWN_TEXTS } from '../own/own-texts.ts';
import { ownFindingText } from '../own/story-text.ts';

export async function searchFile(
  command: Command,
  design: OwnDesign,
  flags: SearchFlags,
  progress: Progress,
): Promise<SearchResult> {
  const { from, lang, nodes, settle, strict } = flags;
  const faults = flags.faults === 'all' ? undefined : (flags.faults as readonly FaultName[]);
  const settleMs = Math.round(1000 * settle);
  const search = new OwnSearch(design, { build: BUILD, faults, nodes, settleMs, strict });
  const [found, warnings]: [SavedFinding[], SavedFinding[]] = [[], []];
  let seeds = 0;
  for (; seeds < flags.seeds && found.length === 0; seeds++) {
    const seed = from + seeds;
    const run = (): Finding[] => search.run(seed, shrinkOptions(flags, seed, progress));
    for (const finding of await withFreshFile(run)) {
      if (design.hasCheck) await confirm(design, finding);
      const { isWarning, recording } = finding;
      const suffix = isWarning ? `-warning${warnings.length + 1}` : '';
      const saved = saveFinding(command, flags, finding, suffix);
      const story = storyOf(recording, lang).map(({ text }) => text);
      (isWarning ? warnings : found).push({ ...saved, story });
      progress.clear();
      printText(flags, ownFindingText(finding, flags.design, saved.file, lang));
    }
    progress.step();
  }
  const { checked, coverage, injected } = search;
  const texts = OWN_TEXTS[lang];
  const lines = [
    warnings.length > 0 ? texts.warnings(warnings.length) : '',
    ...checked.map((name) => texts.checked[name](settle)),
    texts.faults(injected, found.length > 0 ? [] : search.omitted),
  ];
  const details = { warnings, checked, faults: injected };
  return { found, coverage, seeds, details, verdict: lines.map(wrapped).join('') };
}

/** The runs of one seed, including those that shrink it, share the file's variables. */
async function confirm(design: OwnDesign, { scenario }: Finding): Promise<void> {
  const { problems } = await withFreshFile(() => examine(design, scenario));
  if (problems.length > 0) return;
  throw new FileError(
    design.name,
    'check() keeps state between runs: reset its variables in round 0',
  );
}
