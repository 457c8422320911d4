/** The rows of one source in the address table. */
import type { Address } from '../../core/index.ts';
import { Candidate } from './candidate.ts';
import type { ListedProcess, Report } from './report.ts';

export class Listing {
  readonly source: string;
  report: Report = { addresses: [] };
  reportCount = 0;
  /** By the id that the source uses. Includes processes that it has dropped, but that still run. */
  readonly rows = new Map<string, Candidate>();

  constructor(source: string) {
    this.source = source;
  }

  /** True if the source sees within seconds whether a process runs. Else only its port tells. */
  get showsEnds(): boolean {
    return this.report.isLocal === true || this.report.entries?.[0]?.expiryMs !== undefined;
  }

  /** What hasn't answered, for people. */
  get unanswered(): string[] {
    if (this.reportCount === 0) return [this.source];
    const gaps = (this.report.gaps ?? []).filter(({ lookup }) => lookup !== 'absent');
    return gaps.map(({ name }) => `the lookup of ${name}`);
  }

  /**
   * Returns the new rows.
   *
   * @param isStarting true while this node lacks the cluster's data
   */
  handleReport(report: Report, isStarting: boolean): Candidate[] {
    // The processes in the first answer have started before this one.
    const isEarlier = isStarting && this.unanswered.length > 0;
    const bare = (address: Address): ListedProcess => ({ address, isEarlier });
    const processes = report.entries ?? report.addresses.map(bare);
    const byId = new Map(processes.map((one) => [one.id ?? one.nodeId ?? one.address, one]));
    const added: Candidate[] = [];
    for (const [id, listed] of byId) {
      if (this.rows.has(id)) continue;
      added.push(new Candidate(listed));
      this.rows.set(id, added.at(-1)!);
    }
    for (const [id, row] of this.rows) row.handleRead(byId.get(id));
    this.report = report;
    this.reportCount++;
    return added;
  }
}
