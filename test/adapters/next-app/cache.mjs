import { createCacheHandler } from 'hearsay/next';

// oxlint-disable-next-line import/no-default-export -- Next.js requires it.
export default createCacheHandler();
