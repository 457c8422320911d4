import { createRequire } from 'node:module';
import type { Redis } from 'ioredis';

/** The package has no types. */
export const Redlock = createRequire(import.meta.url)('redlock') as new (
  clients: Redis[],
  options?: object,
) => { lock(name: string, ttlMs: number): Promise<{ unlock(): Promise<void> }> };
