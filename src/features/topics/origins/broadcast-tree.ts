/**
 * The broadcast tree of one publisher at one node: Plumtree (Leitão, Pereira, Rodrigues 2007).
 *
 * Every link starts as eager: it carries payloads. A duplicate payload is answered with `prune`,
 * and the link then carries only announcements. A node that misses a payload grafts the link that
 * announced it. The first link to deliver becomes the parent, so payloads take the fastest path.
 *
 * In a small cluster the publisher has a link to each member. There, events that come straight from
 * it are forwarded only on links that have carried events before, or were grafted.
 *
 * Links are numbered from 0 to 31 and stored as bits.
 */
export class BroadcastTree {
  /** The link that delivers payloads. −1: none, or this node is the publisher. */
  parent = -1;
  /** Links that this node has pruned. */
  #pruned = 0;
  /** Links that the other side has pruned. */
  #lazy = 0;

  /** Links that have carried payloads from this node, or that the other side has grafted. */
  #used = 0;

  /**
   * Decides if a payload is sent on the link.
   *
   * @param isDirect true if the publisher has probably sent it to all members
   */
  forwardsOn(link: number, isDirect: boolean): boolean {
    if (!isDirect) this.#used |= 1 << link;
    return this.isEager(link) && ((this.#used >>> link) & 1) === 1;
  }

  /** True if the other side has not pruned the link. */
  isEager(link: number): boolean {
    return ((this.#lazy >>> link) & 1) === 0;
  }

  /** True if this node receives payloads on the link. */
  isUnpruned(link: number): boolean {
    return ((this.#pruned >>> link) & 1) === 0;
  }

  handleNewPayload(link: number): void {
    if (this.parent < 0 || this.isUnpruned(link)) this.parent = link;
  }

  /** Returns true if the link must be pruned. */
  handleDuplicate(link: number): boolean {
    if (link === this.parent || !this.isUnpruned(link)) return false;
    this.#pruned |= 1 << link;
    return true;
  }

  graft(link: number): void {
    this.#pruned &= ~(1 << link);
    this.parent = link;
  }

  /** The other side has grafted or pruned the link. */
  setEager(link: number, eager: boolean): void {
    this.#used |= 1 << link;
    if (eager) this.#lazy &= ~(1 << link);
    else this.#lazy |= 1 << link;
  }

  /** Call it when a link opens or closes. Returns true if it was the parent. */
  reset(link: number): boolean {
    this.#pruned &= ~(1 << link);
    this.#lazy &= ~(1 << link);
    this.#used &= ~(1 << link);
    if (this.parent !== link) return false;
    this.parent = -1;
    return true;
  }

  /** Makes all links eager, so that the fastest becomes the parent. Returns the pruned ones. */
  unpruneAll(): number {
    const pruned = this.#pruned;
    this.#pruned = 0;
    this.parent = -1;
    return pruned;
  }
}
