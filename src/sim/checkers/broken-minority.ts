import type { Checker, Observed, Report } from './checker.ts';

/** Options of the check that a few faulty nodes don't harm the healthy ones. */
export interface BrokenMinorityOptions {
  /** Names of the nodes with faults. All others are healthy. */
  readonly broken: readonly string[];
  /** Deadline for every healthy node to list every broken one as unsound or dead. */
  readonly markedAtMs?: number;
}

/** The part of an event that names a member. */
interface MemberEvent {
  readonly member?: { readonly name: string; readonly status: string; readonly quality?: string };
}

/** How a healthy node lists a broken member. */
interface View {
  mark?: 'dead' | 'unsound' | undefined;
  firstReturnMs?: number;
}

/**
 * A broken minority harms only itself: no healthy node takes a healthy member for unsound or dead.
 *
 * It follows the events, because a false death may last for less than the time between two checks.
 */
export class BrokenMinority implements Checker {
  readonly name = 'broken-minority';
  readonly #broken: ReadonlySet<string>;
  #markedAtMs: number;
  readonly #views = new Map<string, View>();
  #harms: (readonly [node: string, text: string])[] = [];

  constructor({ broken, markedAtMs = Infinity }: BrokenMinorityOptions) {
    this.#broken = new Set(broken);
    this.#markedAtMs = markedAtMs;
  }

  handleEvent(node: string, event: unknown, atMs: number): void {
    const { member } = event as MemberEvent;
    if (member === undefined || this.#broken.has(node)) return;
    const { name, quality, status } = member;
    const mark = status === 'dead' ? status : quality === 'unsound' ? quality : undefined;
    if (this.#broken.has(name)) {
      const view = this.#viewOf(node, name);
      if (view.mark === 'dead' && mark !== 'dead') view.firstReturnMs ??= atMs;
      view.mark = mark;
    } else if (mark !== undefined) {
      this.#harms.push([node, `${name} is listed as ${mark}, but it is healthy`]);
    }
  }

  observe({ elapsedMs, nodes }: Observed, report: Report): void {
    const harms = this.#harms;
    this.#harms = [];
    const isMarkDue = elapsedMs >= this.#markedAtMs;
    if (harms.length === 0 && !isMarkDue) return;
    const broken = nodes.filter(({ name }) => this.#broken.has(name));
    // A reduced scenario may have lost so many healthy nodes that the broken ones are no minority.
    if (2 * broken.length >= nodes.length) return;
    for (const [node, text] of harms) report(node, text);
    if (!isMarkDue) return;
    this.#markedAtMs = Infinity;
    for (const node of nodes.filter(({ name }) => !this.#broken.has(name))) {
      for (const { name } of broken) {
        const { firstReturnMs = -Infinity, mark } = this.#viewOf(node.name, name);
        if (mark === undefined && elapsedMs - firstReturnMs > FIRST_RETURN_MS)
          report(node.name, `${name} is listed as sound, but it is broken`);
      }
    }
  }

  #viewOf(node: string, member: string): View {
    const key = JSON.stringify([node, member]);
    const view = this.#views.get(key) ?? {};
    this.#views.set(key, view);
    return view;
  }
}

/** One outage proves no lasting fault, so a member may return sound once, until it fails again. */
const FIRST_RETURN_MS = 10_000;
