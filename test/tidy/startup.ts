import { importsOf } from './imports.ts';
import type { Problem, Source } from './source.ts';

/** Commands that take less time than loading the whole lab. */
const QUICK_COMMANDS = [
  'src/entries/program.ts',
  'src/lab/cli/runner/experiment-command.ts',
  'src/lab/cli/experiments/rumor.ts',
];
const SLOW_MODULE = 'src/lab/designs/scenario-designs.ts';

/** Quick commands that load the lab, directly or through others. */
export function slowStarts(sources: readonly Source[]): Problem[] {
  const byPath = new Map(sources.map((source) => [source.path, source]));
  const problems: Problem[] = [];
  for (const command of QUICK_COMMANDS) {
    const reached = new Set([command]);
    for (const path of reached) {
      const source = byPath.get(path);
      if (source === undefined) continue;
      for (const { node, target } of importsOf(source)) {
        const isLoaded = node.type === 'ImportDeclaration' || node.type.startsWith('Export');
        if (target === undefined || !isLoaded || hasOnlyTypes(node)) continue;
        if (target === SLOW_MODULE)
          problems.push({ path, line: source.lineAt(node.start), what: `slows down ${command}` });
        reached.add(target);
      }
    }
  }
  return problems;
}

function hasOnlyTypes(node: object): boolean {
  const { importKind, exportKind } = node as { importKind?: unknown; exportKind?: unknown };
  return importKind === 'type' || exportKind === 'type';
}
