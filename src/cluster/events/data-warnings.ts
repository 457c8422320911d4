/** Warns when a node lacks the cluster's state and map, or takes them with it. */
import { listedNames } from '../../core/listed-names.ts';
import { mapDoubtText } from '../../features/state/api/map-doubt-text.ts';
import type { EventRouter, NodeEvent } from '../../membership/api/node-handle.ts';
import type { PortWatches } from '../discovery/port-watches.ts';
import type { NodeInstance } from '../node-instance.ts';
import type { ClusterOptions } from '../options/join-cluster-options.ts';
import type { Platform } from '../platform.ts';
import type { HearsayEvent } from '../protocol/features.ts';
import { departedStateWarning } from './departed-state.ts';
import { lastCopyWarning } from './last-copy.ts';
import { unusedKeysText } from './log-troubles.ts';
import type { Warnings } from './warnings.ts';

interface WarningNode {
  readonly events: Pick<EventRouter<HearsayEvent | NodeEvent>, 'on'>;
  readonly platform: Platform;
  readonly last: NodeInstance | undefined;
}

export class DataWarnings {
  readonly #warnings: Warnings;
  readonly #watches: PortWatches;
  /** The warning about a map that is out of reach, until it's shown or outdated. */
  #doubt: string | undefined;
  #isAwaited = false;

  constructor(
    node: WarningNode,
    { guest, logger, name, tuning }: ClusterOptions,
    warnings: Warnings,
    watches: PortWatches,
  ) {
    const { events, platform } = node;
    this.#warnings = warnings;
    this.#watches = watches;
    events.on('map-keys-unused', (event) => warnings.showOnce(unusedKeysText(event)));
    events.on('disks-given-up', ({ names }) => {
      const what = `locks go on without the data directory ${listedNames(names)}`;
      warnings.show(`${what}, ${GIVEN_UP}`);
    });
    events.on('synced-without-source', ({ lost }) => {
      const cause =
        watches.explainWait() ??
        (lost && `member ${lost} went away before this node had finished copying them`);
      // The copy may have been complete, and only its confirmation is missing.
      const hasSome = node.last!.protocol.data.mapEntries().next().done !== true;
      if (cause !== undefined) warnings.show(`${hasSome ? MAYBE_PARTIAL : WITHOUT_DATA}; ${cause}`);
    });
    events.on('map-doubted', () => {
      const doubt = node.last!.protocol.data.mapDoubt;
      this.#doubt = doubt && `the map cannot be read yet: ${mapDoubtText(doubt)}`;
      if (logger !== undefined || this.#isAwaited) this.handleAwaited();
    });
    events.on('map-settled', () => logger?.info('the map can be read now'));
    events.on(['map-settled', 'instance-ended'], () => (this.#doubt = undefined));
    events.on('departed', ({ unsynced }) => {
      if (guest === true || platform.hasSavedData === true) return;
      const text = lastCopyWarning(name, node.last!.protocol, unsynced);
      if (text !== undefined) warnings.show(text);
    });
    events.on('synced', () => {
      const { departedShare } = node.last!.protocol.data;
      const text = departedStateWarning(departedShare, tuning?.departedStateMs);
      if (text !== undefined && guest !== true) warnings.show(text);
    });
  }

  /** Without a logger, only a program that waits for the map is told why that takes so long. */
  handleAwaited(): void {
    this.#isAwaited = true;
    if (this.#doubt !== undefined) this.#warnings.show(this.#doubt);
    this.#doubt = undefined;
  }

  /** Call it if a join resolves before the data has arrived. */
  handleEarlyJoin(): void {
    const cause = this.#watches.explainWait();
    this.#warnings.show(cause ? `${AWAITS_DATA}; ${cause}. ${MAY_BE_LAST}` : AWAITS_DATA);
  }
}

const GIVEN_UP =
  'so the last writes under them may be lost: remove HEARSAY_START_ALONE_AFTER or ' +
  '`startAloneAfterMs` to wait for it next time';
const MAY_BE_LAST = 'Without a `dataDir`, the map is lost when the last process that has it exits';
const AWAITS_DATA =
  "joined, but the cluster's state and map are still syncing: await cluster.synced before you " +
  'read the map';
const MAYBE_PARTIAL =
  "joined, but may lack part of the cluster's state and map: do not write defaults for " +
  'missing keys';
const WITHOUT_DATA =
  "joined without the cluster's state and map: do not write defaults for missing keys";
