import { expect, test } from 'vitest';
import { Xoshiro128 } from '../../core/index.ts';
import { ProbeOrder } from './probe-order.ts';
import { pass } from '../../../test/membership/probe-pass.ts';

// With correlated round keys some slots are always late. The quick tests do not detect that.
test.each([100, 1000])('the position of a slot in a pass is uniform: capacity %d', (capacity) => {
  const keys = 2000;
  const bins = 10;
  const slots = [0, 1, 2, 3, 7, capacity >> 1, capacity - 2, capacity - 1];
  const counts = slots.map(() => Array.from({ length: bins }, () => 0));
  const sums = slots.map(() => 0);
  const order = new ProbeOrder();
  const random = new Xoshiro128(capacity, 'positions');
  for (let key = 0; key < keys; key++) {
    const position = new Map(pass(order, capacity, random).map((slot, at) => [slot, at]));
    slots.forEach((slot, i) => {
      const at = position.get(slot)!;
      sums[i]! += at;
      counts[i]![Math.floor((at * bins) / capacity)]!++;
    });
  }
  slots.forEach((_, i) => {
    const mean = sums[i]! / keys / (capacity - 1);
    // Standard error of the mean of 2000 uniforms: 0.2887 / √2000 = 0.0065.
    expect(Math.abs(mean - 0.5)).toBeLessThan(5 * 0.0065);
    let chiSquare = 0;
    for (const count of counts[i]!) chiSquare += (count - keys / bins) ** 2 / (keys / bins);
    expect(chiSquare).toBeLessThan(40); // 9 degrees of freedom, p = 10⁻⁵.
  });
});
