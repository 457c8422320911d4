import { read } from '../../read.js';

export function generateStaticParams() {
  return ['untouched', 'expired', 'stale', 'path', 'action', 'slow', 'crash'].map((tag) => ({
    tag,
  }));
}

// oxlint-disable-next-line import/no-default-export -- Next.js requires it.
export default async function Page({ params }) {
  return <p>{await read['use-cache']((await params).tag)}</p>;
}
