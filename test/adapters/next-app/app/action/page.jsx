import { updateTag } from 'next/cache';

async function update() {
  'use server';
  updateTag('action');
}

// oxlint-disable-next-line import/no-default-export -- Next.js requires it.
export default function Page() {
  return <form action={update} />;
}
