/** Counts and percentages for people. */

/** `1 member`, `2 members`. */
export function counted(count: number, singular: string): string {
  return `${count} ${singular}${count === 1 ? '' : 's'}`;
}

export function percentText(fraction: number): string {
  return `${Number((fraction * 100).toFixed(2))} %`;
}
