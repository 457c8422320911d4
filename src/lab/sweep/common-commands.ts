import { SCENARIO_DESIGNS } from '../scenario/scenario-designs.ts';

export interface CommonScenario {
  readonly data: object;
  /** Commands that were left out. */
  readonly missing: readonly string[];
}

/** Leaves out the commands that a protocol lacks, so that all of them run the same scenario. */
export function withCommonCommands(data: object, designs: readonly unknown[]): CommonScenario {
  const known = designs.map((design) => SCENARIO_DESIGNS[String(design)]?.commands ?? []);
  const missing = new Set<string>();
  const isCommon = (entry: unknown): boolean => {
    const command = (entry as { readonly command?: unknown } | null)?.command;
    if (typeof command !== 'string' || known.every((names) => names.includes(command))) return true;
    // A command that no protocol has is a mistake, which `parseScenario` reports.
    if (!known.some((names) => names.includes(command))) return true;
    missing.add(command);
    return false;
  };
  const common = { ...data } as Record<string, unknown>;
  for (const field of ['timeline', 'faults']) {
    const entries = common[field];
    if (Array.isArray(entries)) common[field] = entries.filter(isCommon);
  }
  return { data: common, missing: [...missing] };
}
