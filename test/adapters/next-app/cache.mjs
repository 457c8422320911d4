import { createCacheHandler } from 'hearsay/next';

// oxlint-disable-next-line import/no-default-export -- Next.js requires it.
export default createCacheHandler({
  name: `web-${process.pid}`,
  bind: process.env.BIND ?? '127.0.0.1:0',
  seeds: process.env.SEEDS?.split(','),
});
