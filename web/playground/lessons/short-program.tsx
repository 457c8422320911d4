import type { JSX } from 'preact';
import type { StepName } from '../../../src/lab/playground/lessons/lessons.ts';
import { textsOf } from '../../shared/language.ts';
import { zh } from './chinese.ts';
import { en } from './english.ts';
import { Command } from './lesson-answer.tsx';

/** The page contains the programs as text, so that it needs no network. It never runs them. */
const SOURCES = import.meta.glob<string>(
  '../../../examples/gossip/{heartbeat,replicas,rumor}.mjs',
  { query: '?raw', import: 'default', eager: true },
);

const FILES: Partial<Record<StepName, string>> = {
  tables: 'heartbeat.mjs',
  heartbeat: 'heartbeat.mjs',
  exchange: 'replicas.mjs',
  keys: 'replicas.mjs',
  rumor: 'rumor.mjs',
  copies: 'rumor.mjs',
};

/** The protocol of a step as a program to read, save and change. */
export function ShortProgram({ step }: { readonly step: StepName }): JSX.Element | null {
  const texts = textsOf({ en, zh });
  const file = FILES[step];
  if (file === undefined) return null;
  const source = SOURCES[`../../../examples/gossip/${file}`]!;
  return (
    <details class="program">
      <summary>
        {texts.program} <code>examples/gossip/{file}</code>
      </summary>
      <a download={file} href={`data:text/javascript,${encodeURIComponent(source)}`}>
        {texts.save}
      </a>
      <Command title={texts.animate} command={`hearsay playground --open --design ./${file}`} />
      <pre tabIndex={0}>{source}</pre>
    </details>
  );
}
