/** vitest compares bytes one by one, which is slow. It still decides if they are not equal. */
import { expect } from 'vitest';

expect.addEqualityTesters([
  (a: unknown, b: unknown) => {
    if (!(a instanceof Uint8Array && b instanceof Uint8Array)) return undefined;
    return (a.constructor === b.constructor && Buffer.compare(a, b) === 0) || undefined;
  },
]);
