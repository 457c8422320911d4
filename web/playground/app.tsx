import type { JSX } from 'preact';
import { textsOf } from '../shared/language.ts';
import { PageHeader } from '../shared/page-header.tsx';
import { view } from './address.ts';
import { Announcements } from './announcements.tsx';
import { Choices } from './choices.tsx';
import { LessonList, Navigation } from './lessons/lesson-list.tsx';
import { Lesson } from './lessons/lesson.tsx';
import { NodeActions } from './node-actions.tsx';
import { Notices } from './notices.tsx';
import { RunBar } from './run-bar.tsx';
import './playground.css';
import './lessons/lessons.css';
import { Question } from './question.tsx';
import { RunDetails } from './run-details.tsx';
import { SettingsPanel } from './settings-panel.tsx';
import { Stage } from './stage.tsx';

export function App(): JSX.Element {
  const { value } = view;
  return (
    <>
      <PageHeader title={textsOf(TEXTS).title}>
        <Navigation />
        <DashboardLink />
      </PageHeader>
      <main>
        {value !== 'free' && <Notices />}
        {value === 'list' && <LessonList />}
        {value === 'free' && <FreeExperiment />}
        {typeof value === 'object' && <Lesson choice={value} />}
      </main>
    </>
  );
}

function FreeExperiment(): JSX.Element {
  return (
    <>
      <div class="screen">
        <Notices />
        <Announcements />
        <Question />
        <Choices />
        <Stage />
        <div class="panel controls">
          <RunBar />
          <NodeActions />
        </div>
      </div>
      <SettingsPanel />
      <RunDetails />
    </>
  );
}

/** Leads back to the dashboard, if this tab has shown one. */
function DashboardLink(): JSX.Element | null {
  const address = sessionStorage.getItem('dashboard');
  return address === null ? null : <a href={address}>{textsOf(TEXTS).dashboard}</a>;
}

const TEXTS = {
  en: { dashboard: 'Dashboard', title: 'hearsay playground' },
  zh: { dashboard: '仪表板', title: 'hearsay 演练场' },
};
