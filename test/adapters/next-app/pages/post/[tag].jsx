export function getStaticPaths() {
  return { paths: ['/post/post'], fallback: false };
}

export async function getStaticProps({ params }) {
  const response = await fetch(`${process.env.DATABASE}/${params.tag}`);
  return { props: { text: await response.text() } };
}

// oxlint-disable-next-line import/no-default-export -- Next.js requires it.
export default function Post({ text }) {
  return <p>{text}</p>;
}
