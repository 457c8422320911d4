import type { LogEntry } from '../../src/lab/playground/event-log.ts';
import type { NodeValues } from '../../src/lab/playground/frame-looks.ts';
import type { LessonAnswer } from '../../src/lab/playground/lessons/answers.ts';
import type { LessonChoice } from '../../src/lab/playground/lessons/lessons.ts';
import type { Moment } from '../../src/lab/playground/lessons/moment.ts';
import type { Countdown, MemberRow } from '../../src/lab/playground/member-tables.ts';
import type { Packet } from '../../src/lab/playground/packet-log.ts';
import type { Row } from '../../src/lab/playground/packet-words.ts';
import type { Click } from '../../src/lab/playground/clicks.ts';
import type { RunStatus } from '../../src/lab/playground/run-status.ts';
import type { PlaygroundSettings } from '../../src/lab/playground/settings.ts';
import type { SurveyResult } from '../../src/lab/playground/answer.ts';

/** Requests to the worker that simulates. */
export type WorkerRequest =
  | OpenRequest
  | ShowRequest
  | SurveyRequest
  | { readonly type: 'export' }
  | { readonly type: 'lesson'; readonly choice: LessonChoice };

/** Opens a run, or continues the open one if only later clicks are new. */
export interface OpenRequest {
  readonly type: 'open';
  /** Number of the request. Its answers repeat it, because late ones belong to an earlier run. */
  readonly id: number;
  readonly settings: PlaygroundSettings;
  readonly clicks: readonly Click[];
  readonly build: string;
}

/** Requests the frame of a moment. */
export interface ShowRequest {
  readonly type: 'show';
  readonly ms: number;
  /** Simulated time that is computed beyond it, if the run does not compute all at once. */
  readonly aheadMs: number;
  /** Messages that arrived in this time before the moment are part of the frame. */
  readonly messagesMs: number;
  /** The node whose member list is part of the frame. */
  readonly node: number;
}

/** Requests the answer of many runs. */
export interface SurveyRequest {
  readonly type: 'survey';
  readonly id: number;
  readonly settings: PlaygroundSettings;
}

export type WorkerNotice =
  | { readonly type: 'progress'; readonly id: number; readonly progress: RunProgress }
  | ({ readonly type: 'frame' } & Frame)
  /** Simulated time of a survey that has no answer yet. */
  | { readonly type: 'first-run'; readonly id: number; readonly ms: number }
  | {
      readonly type: 'answer';
      readonly id: number;
      readonly answer: SurveyResult;
      readonly isComplete: boolean;
    }
  | { readonly type: 'moments'; readonly moments: readonly Moment[] }
  | { readonly type: 'lesson'; readonly answer: LessonAnswer }
  | ({ readonly type: 'export' } & RunExport);

/** The whole run, for files. */
export interface RunExport {
  readonly scenario: object;
  /** Each change in the number of nodes that know. */
  readonly changes: readonly (readonly [atMs: number, known: number])[];
}

/** All nodes at one moment. */
export interface Frame extends NodeValues {
  readonly ms: number;
  readonly status: RunStatus;
  /** Sender and receiver of recent messages. */
  readonly messages: readonly number[];
  readonly log: readonly LogEntry[];
  readonly readings?: readonly Row[] | undefined;
  /** The same a moment earlier, to mark what has changed. */
  readonly earlier?: readonly Row[] | undefined;
  readonly closeUp?: CloseUp | undefined;
}

/** What only the frame of a small cluster has. */
export interface CloseUp {
  readonly packets: readonly Packet[];
  /** No packet is on its way before this time. */
  readonly quietUntilMs: number;
  readonly table: readonly MemberRow[];
  readonly countdowns?: readonly Countdown[];
}

export interface RunProgress {
  /** The run is known up to here. */
  readonly computedMs: number;
  /** End of the run, as far as it is known. */
  readonly endMs: number;
  readonly hasEnded: boolean;
  /** Hash of the run up to `computedMs`. */
  readonly traceHash: string;
  /** Number of nodes that know, over time. */
  readonly curve: Curve;
}

export interface Curve {
  readonly ms: readonly number[];
  readonly known: readonly number[];
}
