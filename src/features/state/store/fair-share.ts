/**
 * Divides the bytes of a packet between classes of traffic: deficit round robin (Shreedhar and
 * Varghese 1995).
 *
 * If everything fits, each class sends all. Otherwise each class has a max-min fair share by
 * weight. If the next item of a class is larger than its share, other classes use the bytes, and
 * the class gets a credit. A class with credit goes first and may send more. So every item that
 * fits a packet is sent eventually.
 *
 * Unlike the textbook's version, it serves each class once per packet, because a transmit-limited
 * queue would put an item into the same packet twice.
 */
export class FairShare {
  readonly #weights: readonly number[];
  /** Bytes that each class has sent below its share; negative if above. */
  readonly #credits: Float64Array;

  /** @param weights one for each class; above 0 */
  constructor(weights: readonly number[]) {
    this.#weights = weights;
    this.#credits = new Float64Array(weights.length);
  }

  /**
   * Calls `serve` once for each class that has queued bytes and room.
   *
   * @param waiting queued bytes of each class
   * @param serve sends at most `room` bytes of class `kind` and returns their number
   */
  divide(
    bytesMax: number,
    waiting: readonly number[],
    serve: (kind: number, room: number) => number,
  ): void {
    if (bytesMax <= 0) return;
    const shares = fairShares(bytesMax, waiting, this.#weights);
    const credits = this.#credits;
    for (const [kind, bytes] of waiting.entries()) {
      if (bytes === 0) credits[kind] = 0;
      else if (shares[kind]! >= bytes) credits[kind] = Math.max(0, credits[kind]!);
    }
    const order = waiting.map((_, kind) => kind).filter((kind) => waiting[kind]! > 0);
    order.sort((a, b) => credits[b]! - credits[a]!);
    const used = waiting.map(() => 0);
    let left = bytesMax;
    /** Unused bytes of the classes served so far; negative if they exceeded their shares. */
    let spare = 0;
    for (const [place, kind] of order.entries()) {
      const due = shares[kind]! + credits[kind]! + Math.max(0, spare);
      const isLast = place === order.length - 1; // It can use all that is left.
      const room = isLast ? left : Math.floor(Math.min(left, due));
      if (room > 0) used[kind] = serve(kind, room);
      left -= used[kind]!;
      spare += shares[kind]! - used[kind]!;
    }
    const usable = (bytesMax - left) / bytesMax; // Bytes that no item fitted give no credit.
    for (const kind of order) {
      const owed = credits[kind]! + shares[kind]! * usable - used[kind]!;
      const isDone = used[kind]! >= waiting[kind]!;
      credits[kind] = isDone ? 0 : Math.min(Math.max(owed, -bytesMax), bytesMax);
    }
  }
}

/** Max-min fair shares by weight. Their sum is min(bytesMax, Σ waiting). */
function fairShares(
  bytesMax: number,
  waiting: readonly number[],
  weights: readonly number[],
): number[] {
  const shares = waiting.map(() => 0);
  let left = bytesMax;
  let unsatisfied = waiting.map((_, kind) => kind).filter((kind) => waiting[kind]! > 0);
  while (unsatisfied.length > 0) {
    const unit = left / unsatisfied.reduce((sum, kind) => sum + weights[kind]!, 0);
    const satisfied = unsatisfied.filter((kind) => waiting[kind]! <= unit * weights[kind]!);
    if (satisfied.length === 0) {
      for (const kind of unsatisfied) shares[kind] = unit * weights[kind]!;
      break;
    }
    for (const kind of satisfied) {
      shares[kind] = waiting[kind]!;
      left -= waiting[kind]!;
    }
    unsatisfied = unsatisfied.filter((kind) => !satisfied.includes(kind));
  }
  return shares;
}
