import { cacheLife, cacheTag, unstable_cache } from 'next/cache';

async function load(tag, options) {
  const response = await fetch(`${process.env.DATABASE}/${tag}`, options);
  return response.text();
}

async function cached(tag) {
  'use cache';
  cacheTag(tag);
  cacheLife('max');
  return load(tag);
}

export const read = {
  'use-cache': cached,
  fetch: (tag) => load(tag, { cache: 'force-cache', next: { tags: [tag] } }),
  'unstable-cache': (tag) => unstable_cache(load, [], { tags: [tag] })(tag),
};
