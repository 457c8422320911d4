/** A process that imports one file for `released.ts`, and prints its costs as JSON. */
import { cpuMs } from '../support/cpu-load.ts';
import { heldBytes } from '../support/held-bytes.ts';

const [begunMs, begunCpuMs] = [performance.now(), cpuMs()];
await import(process.argv[2]!);
process.stdout.write(
  JSON.stringify({
    "time of `import 'hearsay'`, ms": performance.now() - begunMs,
    'CPU time of the import, ms': cpuMs() - begunCpuMs,
    'heap and buffers after the import, MB': heldBytes() / 2 ** 20,
    'memory after the import (RSS), MB': process.memoryUsage.rss() / 2 ** 20,
  }),
);
