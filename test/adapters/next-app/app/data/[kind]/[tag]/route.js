import { read } from '../../../read.js';

export async function GET(_request, { params }) {
  const { kind, tag } = await params;
  return new Response(await read[kind](tag));
}
