/**
 * Duration of a random memory read on this machine, in nanoseconds.
 *
 * Large simulations mostly wait for memory, which is slower on a shared machine. So their speed is
 * only comparable together with this number. Each read depends on the previous one, so reads cannot
 * overlap.
 */
export function randomReadNs(megabytes: number): number {
  const places = (megabytes * 2 ** 20) / Int32Array.BYTES_PER_ELEMENT;
  const next = new Int32Array(places);
  for (let i = 0; i < places; i++) next[i] = i;
  // Sattolo's shuffle gives one cycle through all positions.
  let state = 1;
  for (let i = places - 1; i > 0; i--) {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0; // Numerical Recipes' generator.
    const j = Math.floor((state / 2 ** 32) * i);
    [next[i], next[j]] = [next[j]!, next[i]!];
  }
  let place = 0;
  const begun = performance.now();
  for (let i = 0; i < READS; i++) place = next[place]!;
  const ns = ((performance.now() - begun) * 1e6) / READS;
  return place < 0 ? Number.NaN : ns;
}

const READS = 2_000_000;
