// oxlint-disable-next-line import/no-default-export -- Next.js requires it.
export default async function revalidate(request, response) {
  await response.revalidate(request.query.path);
  response.end();
}
