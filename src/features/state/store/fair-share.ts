/**
 * Divides the bytes of a packet between two classes of traffic: deficit round robin (Shreedhar and
 * Varghese 1995).
 *
 * Each class has half of the packet, and whatever the other doesn't need. If its next item is
 * larger than that, the other class uses the bytes, and it gets a credit. A class with credit goes
 * first and may send more. So every item that fits a packet is sent eventually.
 *
 * Unlike the textbook's version, it serves each class once per packet, because a transmit-limited
 * queue would put an item into the same packet twice.
 */
export class FairShare {
  /** Bytes that each class has sent below its share; negative if above. */
  readonly #credits = [0, 0];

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
    const credits = this.#credits;
    const shares = waiting.map((bytes, kind) => {
      const share = Math.min(bytes, Math.max(bytesMax / 2, bytesMax - waiting[1 - kind]!));
      // A class that fits its share has no debt to pay, and an idle one saves no credit.
      if (share === bytes) credits[kind] = bytes === 0 ? 0 : Math.max(0, credits[kind]!);
      return share;
    });
    const used = [0, 0];
    let left = bytesMax;
    const first = credits[1]! > credits[0]! ? 1 : 0;
    for (const kind of [first, 1 - first]) {
      const due = kind === first ? Math.floor(shares[kind]! + credits[kind]!) : left;
      const room = Math.min(left, due);
      if (room > 0 && waiting[kind]! > 0) left -= used[kind] = serve(kind, room);
    }
    const usable = (bytesMax - left) / bytesMax; // Bytes that no item fitted give no credit.
    for (const [kind, bytes] of used.entries()) {
      const owed = credits[kind]! + shares[kind]! * usable - bytes;
      credits[kind] = bytes >= waiting[kind]! ? 0 : Math.min(Math.max(owed, -bytesMax), bytesMax);
    }
  }
}
