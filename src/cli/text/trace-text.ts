import type { Trace, TraceNode } from '../../features/topics/api/trace.ts';

/** The members that an event reached, as a tree: each below the member that sent it. */
export function traceLines({ origin, roots, seq, silent, topic }: Trace): string[] {
  const lines = [`event ${seq} of ${origin} on ${topic}`];
  for (const root of roots) addNode(lines, root, '', '');
  if (silent.length > 0) lines.push(`no report from: ${silent.join(', ')}`);
  return lines;
}

function addNode(lines: string[], node: TraceNode, branch: string, indent: string): void {
  lines.push(`${branch}${nodeLine(node)}`);
  node.children.forEach((child, i) => {
    const isLast = i === node.children.length - 1;
    addNode(
      lines,
      child,
      `${indent}${isLast ? '└─ ' : '├─ '}`,
      `${indent}${isLast ? '   ' : '│  '}`,
    );
  });
}

function nodeLine({ atMs, heldMs, member, path }: TraceNode): string {
  if (path === undefined) return `${member}  published`;
  return `${member}  +${atMs} ms  ${PATH_TEXTS[path]}, forwarded after ${heldMs} ms`;
}

const PATH_TEXTS = {
  eager: 'pushed',
  retransmit: 'retransmitted',
  fetch: 'fetched',
  replay: 'replayed',
};
