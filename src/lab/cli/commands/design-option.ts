import { Option } from 'commander';

/** Well-known names, and the design that models their protocol. */
const DESIGN_OF: Readonly<Record<string, string | undefined>> = {
  consul: 'serf',
  nomad: 'serf',
  pekko: 'akka',
  textbook: 'heartbeat',
};

/** Option that takes one of the designs, also by a well-known name. */
export function designOption(description: string, designs: readonly string[]): Option {
  const option = new Option('--design <name>', description).choices(designs);
  const parseChoice = option.parseArg!;
  return option.argParser((name, previous) => {
    const design = Object.hasOwn(DESIGN_OF, name) ? DESIGN_OF[name]! : name;
    return parseChoice(designs.includes(design) ? design : name, previous);
  });
}
