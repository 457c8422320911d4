/** Turns the rows of the processes into a value for the option `seeds`. */
import { hostname } from 'node:os';
import { OPTION_DEFAULTS } from '../../cluster/options/join-cluster-options.ts';
import type {
  NodeSeedsRequest,
  SeedsFunction,
  SeedsResult,
} from '../../cluster/options/seeds-function.ts';
import { withNotes } from '../../cluster/options/seeds-function.ts';
import { ipOf, isLoopback } from '../../core/index.ts';
import { printable } from '../../core/printable.ts';
import { Problem } from './problem.ts';
import { removeRow, renewAndRead, type ProcessRow } from './process-rows.ts';
import type { Table } from './table.ts';

/** @param referee whose record is in this table. The rows of its nodes get a mark. */
export function tableSeeds(table: Table, expiryMs: number, referee?: object): SeedsFunction {
  const host = hostname();
  let hasListed = false;
  const idOf = (request: NodeSeedsRequest): string =>
    referee !== undefined && request.referee === referee ? request.id + MARK : request.id;

  const seeds = async (request: NodeSeedsRequest): Promise<SeedsResult> =>
    table.use(request.signal, async (run) => {
      const id = idOf(request);
      const { rows, neighbour, hasRecord } = await renewAndRead(run, {
        ...request,
        id,
        host,
        expiryMs,
      });
      const usesReferee = id !== request.id;
      const isRefereed = usesReferee ? rows.every((row) => row.id.endsWith(MARK)) : undefined;
      if (isRefereed && !hasRecord && !hasListed) checkFirstStart(request.cluster, neighbour);
      hasListed = true;
      const reachable = reachableRows(rows, id);
      const warnings = [
        usesReferee ? undefined : table.warning, // Otherwise `read` tells it.
        neighbour && neighbourWarning(request.cluster, neighbour),
      ];
      return withNotes(addressesOf(reachable), {
        isRefereed,
        listEntries: reachable.map((row) => ({ ...row, version: `${row.expiresMs}` })),
        warnings: warnings.filter((text) => typeof text === 'string'),
      });
    });

  const remove = async (request: NodeSeedsRequest): Promise<void> =>
    table.use(request.signal, async (run) => removeRow(run, request.cluster, idOf(request)));
  return Object.assign(seeds, { expiryMs, remove });
}

/**
 * A loopback address of another machine would look like a process that has ended, and both sides
 * would grant locks. So the later of two such processes is refused, and the earlier one ignores it.
 *
 * @param rows oldest first
 */
function reachableRows(rows: readonly ProcessRow[], ownId: string): ProcessRow[] {
  const own = rows.find(({ id }) => id === ownId)!;
  const isApart = (row: ProcessRow): boolean =>
    row.host !== own.host && [row, own].some(({ address }) => isLoopback(ipOf(address)));
  const earlier = rows.slice(0, rows.indexOf(own)).find(isApart);
  if (earlier !== undefined) {
    throw new Problem(
      `this node at ${own.address} and the one at ${earlier.address} on ${earlier.host} ` +
        'cannot reach each other',
      'set `bind` to a non-loopback address, or use a different `cluster`',
      { isMisuse: true },
    );
  }
  return rows.filter((row) => !isApart(row));
}

/** Returns an address twice if two machines have it, as containers on separate bridges do. */
function addressesOf(rows: readonly ProcessRow[]): string[] {
  return [...new Map(rows.map(({ host, address }) => [`${host} ${address}`, address])).values()];
}

/** A deploy that drops HEARSAY_JOIN also drops the name that it has given the cluster. */
function checkFirstStart(cluster: string, neighbour: string | null): void {
  if (neighbour === null || cluster !== OPTION_DEFAULTS.cluster) return;
  throw new Problem(
    printable(`this process would start an unnamed cluster alongside "${neighbour}"`),
    'set HEARSAY_CLUSTER to that name if both are the same application, otherwise to a ' +
      'different name',
    { isMisuse: true },
  );
}

/** HEARSAY_CLUSTER or HEARSAY_JOIN in only some processes splits an application in this way. */
function neighbourWarning(own: string, other: string): string {
  return printable(
    `cluster: this process is in "${own}", but others in its Postgres table are in "${other}" ` +
      'and can hold the same locks at the same time: give all processes of an application the ' +
      'same `cluster`, and each application its own name',
  );
}

/** End of the `id` of a process that uses the referee. Processes without it ignore other ids. */
const MARK = '+referee';
