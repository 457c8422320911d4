import { nodesOf } from '../../sim/scenario/scenario-nodes.ts';
import type { Scenario, ScenarioFault } from '../../sim/scenario/scenario.ts';
import { happenedFaults } from '../scenario/lasting-faults.ts';
import type { OwnDesign } from './own-design.ts';
import type { OwnMessage } from './own-node.ts';
import { isJudged } from './own-run.ts';
import type { Entry, Flaw } from './views.ts';

/** A whole run of a user's file as JSON data, to tell it or to draw it. */
export interface OwnRecording {
  readonly names: readonly string[];
  readonly seed: number;
  readonly loss: number;
  readonly roundMs: number;
  readonly endMs: number;
  readonly faults: readonly ScenarioFault[];
  readonly entries: readonly Entry[];
  /** In the order of sending. */
  readonly packets: readonly OwnPacket[];
  /** Time from which packets and log lines are left out, because there are too many. */
  readonly fullMs: number | undefined;
  /** True if the scenario asks for a right end. */
  readonly isJudged: boolean;
  readonly flaw: Flaw | undefined;
  readonly error: string | undefined;
}

export interface OwnPacket extends OwnMessage {
  readonly to: string;
  readonly sentMs: number;
  /** Negative for a lost packet. */
  readonly latencyMs: number;
}

/** A browser reads so much JSON in a moment. */
const BYTES_MAX = 20e6;
const BYTES_PER_ITEM = 100;

export function recordOwn(design: OwnDesign, scenario: Scenario): OwnRecording {
  const names = nodesOf(scenario).map(({ name }) => name);
  const entries: Entry[] = [];
  const packets: OwnPacket[] = [];
  let bytes = 0;
  let fullMs: number | undefined;
  const fits = (text: string): boolean => {
    bytes += BYTES_PER_ITEM + text.length;
    if (bytes > BYTES_MAX) fullMs ??= run.elapsedMs;
    return fullMs === undefined;
  };
  const run = design.open(scenario, (observed) => {
    observed.observeMessages!({
      handleSend() {},
      handleReceipt() {},
      handlePacket(message: OwnMessage, _node, receiver, latencyMs) {
        if (receiver < 0 || !fits(message.json)) return;
        packets.push({ ...message, to: names[receiver]!, sentMs: observed.elapsedMs, latencyMs });
      },
    });
  });
  run.onEntry = (entry) => {
    if (entry.type !== 'log' || fits(entry.text)) entries.push(entry);
  };
  const { elapsedMs, error, flaw } = run.runUntil();
  const hasVerdict = error === undefined && isJudged(scenario);
  return {
    names,
    seed: scenario.seed,
    loss: scenario.network.loss ?? 0,
    roundMs: design.roundMs,
    endMs: Math.round(elapsedMs),
    faults: happenedFaults({ ...scenario, untilMs: Math.round(elapsedMs) }),
    entries,
    packets,
    fullMs,
    isJudged: hasVerdict,
    flaw: hasVerdict ? flaw : undefined,
    error: error?.message,
  };
}
