/** The programs in examples/gossip that `--design` accepts by name. */

/** `heartbeat` and `rumor` name built-in designs, so those two examples need their extension. */
export const EXAMPLES = [
  'average',
  'cyclon',
  'feedback',
  'flood',
  'hierarchy',
  'push-sum',
  'replicas',
  'swim',
] as const;

export type ExampleName = (typeof EXAMPLES)[number];

export const EXAMPLES_ADVICE = `Examples: ${EXAMPLES.join(', ')}.`;

export function isExample(name: unknown): name is ExampleName {
  return EXAMPLES.includes(name as ExampleName);
}
