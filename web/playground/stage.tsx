import type { ComponentChildren, JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { legendCounts } from '../../src/lab/playground/frame-looks.ts';
import { isAboutData } from '../../src/lab/playground/scenes.ts';
import { language } from '../shared/language.ts';
import { NodeLegend } from '../shared/node-legend.tsx';
import { ClickList } from './click-list.tsx';
import { Curve } from './curve.tsx';
import { legendOf } from './node-looks.ts';
import { Pictures } from './picture.tsx';
import { hasLog, settings, shownRuns } from './playground.ts';
import { wordingOf } from './row-table.tsx';
import { Tables } from './tables.tsx';

/** The nodes, their tables, the curve and the log. `children` stand below the nodes. */
export function Stage(props: {
  readonly isLesson?: boolean;
  readonly children?: ComponentChildren;
}): JSX.Element {
  const { children, isLesson = false } = props;
  return (
    <div class="stage">
      <section class="panel nodes">
        <Pictures />
        {!isAboutData(settings.value) && <Legend />}
        {children}
      </section>
      <Tables />
      {!(isLesson && hasLog.value) && (
        <section class="panel side">
          <Curve height={hasLog.value ? 150 : 240} />
          <ClickList isFixed={isLesson} />
        </section>
      )}
    </div>
  );
}

/** Explains the looks. With one run, it counts the nodes at the shown moment. */
function Legend(): JSX.Element {
  const runs = shownRuns.value;
  const frame = runs[0]!.session.frame.value;
  const looks = useMemo(
    () => legendOf(frame.question, wordingOf(runs[0]!)),
    [runs, frame.question, language.value],
  );
  return <NodeLegend looks={looks} counts={runs.length === 1 ? legendCounts(frame) : undefined} />;
}
