/**
 * vitest turns each export into a getter, which costs simulations a fifth of their time. No export
 * of the source ever changes, so a plain value does the same.
 */
import { beforeAll, type WorkerGlobalState } from 'vitest';

beforeAll(() => {
  const worker = Reflect.get(globalThis, '__vitest_worker__') as WorkerGlobalState;
  for (const { evaluated, exports, url } of worker.evaluatedModules.idToModuleMap.values()) {
    if (!evaluated || !url.startsWith('/src/')) continue;
    for (const [name, own] of Object.entries(Object.getOwnPropertyDescriptors(exports ?? {})))
      if ('get' in own)
        Object.defineProperty(exports, name, { value: exports[name], writable: true });
  }
});
