/** How one published event reached all nodes. It shows which link or node made it late. */
import { UsageError } from '../../core/index.ts';
import type { NodeEvent } from '../designs/event-keys.ts';
import { runScenario } from '../../sim/scenario/run-scenario.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { SCENARIO_DESIGNS } from '../designs/scenario-designs.ts';
import { milliseconds } from '../basics/statistics.ts';
import { EventRecorder } from '../measures/event-receipts.ts';

export interface EventRoute {
  /** Number of the event in the run, from 1. */
  readonly event: number;
  readonly publisher: string;
  readonly publishedMs: number;
  /** The first copy that each other node received, in time order. */
  readonly receipts: readonly EventReceipt[];
  /** Nodes without the event. */
  readonly missing: readonly string[];
}

export interface EventReceipt {
  readonly node: string;
  /** Sender of the first copy. */
  readonly from: string;
  /** Milliseconds after publishing. */
  readonly afterMs: number;
  /** Hops that the first copy took from the publisher. */
  readonly hops: number;
  /** Total copies received during the run. */
  readonly copies: number;
}

/** @param number the event's position in publishing order, starting at 1 */
export function recordEventRoute(scenario: Scenario, number: number): EventRoute {
  let names: readonly string[] = [];
  let recorder = new EventRecorder(0, scenario.design);
  runScenario(scenario, SCENARIO_DESIGNS, (run) => {
    names = run.hosts.map(({ name }) => name);
    recorder = new EventRecorder(names.length, scenario.design);
    run.on(({ index }, event) => recorder.handleDelivery(index, event as NodeEvent, run.elapsedMs));
    run.observeMessages?.({
      handleSend: () => {},
      handleReceipt: (node, sender, message) =>
        recorder.handleMessage(node, sender, message, run.elapsedMs),
    });
  });
  const { events } = recorder;
  const event = events[number - 1];
  if (event === undefined) {
    const text = `the nodes published ${events.length} events, so there is no event ${number}`;
    throw new UsageError('BAD_OPTION', `event: ${text}`);
  }
  const { copies, hops, publisher, publishedMs, receivedMs, senders } = event;
  const others = names.flatMap((node, i) => (i === publisher ? [] : [{ node, i }]));
  const receipts = others
    .filter(({ i }) => copies[i]! > 0)
    .map(({ node, i }) => ({
      node,
      from: names[senders[i]!]!,
      afterMs: milliseconds(receivedMs[i]! - publishedMs),
      hops: hops[i]!,
      copies: copies[i]!,
    }));
  return {
    event: number,
    publisher: names[publisher]!,
    publishedMs: milliseconds(publishedMs),
    receipts: receipts.toSorted((a, b) => a.afterMs - b.afterMs),
    missing: others.filter(({ i }) => copies[i] === 0).map(({ node }) => node),
  };
}
