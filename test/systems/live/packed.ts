import { ByteWriter } from '../../../src/core/index.ts';
import { pack, type Packable } from '../../../src/systems/serf/live/msgpack.ts';

export function packed(value: Packable): Uint8Array {
  const to = new ByteWriter();
  pack(value, to);
  return to.copy();
}
