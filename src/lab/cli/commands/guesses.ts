/** Understands likely guesses at the commands and flags of `sim`. */
import { SIM_COMMANDS } from './sim.ts';

const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['--agents', '--nodes'],
  ['--protocol', '--design'],
]);

/** A guess, then flags or commands to suggest. Flags that the command lacks are skipped. */
type Hints = readonly (readonly [guess: RegExp, ...hints: string[]])[];

const SCENARIO_HINTS: Hints = [
  [/^(partition|split)/, 'run examples/scenarios/partition-and-heal.yaml'],
  [/^churn$/, 'run examples/scenarios/churn.yaml'],
];

const COMMAND_HINTS: Hints = [
  [/^(spread|broadcast|epidemic|infect|dissemin|propagat)/, 'rumor'],
  [/^(fail|false|crash|timeout|suspic|swim|heartbeat|traffic|bandwidth)/, 'detect'],
  [/^(converg|gossip|discover|member|scal|fanout|loss|rounds|join)/, 'converge'],
  [/^(systems|protocols)$/, 'designs'],
  ...SCENARIO_HINTS,
];

const FLAG_HINTS: Hints = [
  [/^(n|nodes|sizes?|members|count|num-\w+)$/, '--nodes', '--facts'],
  [/^(design|system|algorithm|protocol|detector)s?$/, '--design', '--strategy', 'compare --design'],
  [/^(seeds|trials|repeats?|iterations|samples)$/, '--runs'],
  [/^(packet-loss|drop|(drop|loss)-rate)$/, '--loss'],
  [/^(plot|graph|svg|png)$/, '--chart'],
  [/^(o|output|format|save)$/, '--csv, --json, --report'],
  [/^(j|jobs|threads|cores|parallel)$/, '--workers'],
  [/^(push|pull|push-pull)$/, '--mode'],
  [/^(model|engine)$/, '--engine', 'converge --engine'],
  [/^classic$/, 'converge --classic'],
  [/timeout|-after$/, '--suspect-after', '--timeout', 'detect --suspect-after'],
  [/^(crash(es)?|kill|fail(ures)?)$/, '--crash', 'detect --crash'],
  [/^(latency|delay|rtt)$/, '--latency', '--rtt', 'compare --latency 10,50'],
  [/^(cpus?|quota|cpu-(quota|limit))$/, '--cpu', 'burst --cpu'],
  [/^(writes?|write-rate|workload)$/, '--rate'],
  [/^(rounds|cycles|until|duration)$/, '--rounds', 'run --design FILE --rounds'],
  [/^(f|k|fanout)$/, '--fanout', 'converge --fanout'],
  ...SCENARIO_HINTS,
];

/** Adds a missing `sim`, replaces synonyms of flags, and reads `--nodes 10 20` as a list. */
export function understood(words: readonly string[], topCommands: readonly string[]): string[] {
  const [first = ''] = words;
  const lacksSim = Object.hasOwn(SIM_COMMANDS, first) && !topCommands.includes(first);
  if (!lacksSim && first !== 'sim' && first !== 'simulate') return [...words];
  return withLists(['sim', ...words.slice(lacksSim ? 0 : 1)]).map((word) =>
    word.replace(/^--\w+(?==|$)/, (flag) => SYNONYMS.get(flag) ?? flag),
  );
}

/** Joins the numbers that follow a flag with commas. */
function withLists(words: readonly string[]): string[] {
  const joined: string[] = [];
  for (const word of words) {
    const [flag = '', value = ''] = joined.slice(-2);
    if (LIST_FLAG.test(flag) && NUMBERS.test(value) && NUMBERS.test(word))
      joined.push(`${joined.pop()},${word}`);
    else joined.push(word);
  }
  return joined;
}

/** Excludes the switches that can come before files, which may have numbers as names. */
const LIST_FLAG = /^--(?!json$|resume$)[a-z-]+$/;
const NUMBERS = /^\d[\d.]*(k|%|ms|s|min)?(,\d[\d.]*(k|%|ms|s|min)?)*$/;

/** Ends an error about an unknown command or flag with what to type instead. */
export function withSimHint(line: string, command: string, flags: readonly string[]): string {
  const [error, kind, word = ''] = /^unknown (option|command) '-*(.*?)'/.exec(line) ?? [];
  if (error === undefined) return line;
  const isKnown = Object.hasOwn(SIM_COMMANDS, command);
  if (kind === 'option' && !isKnown) return `${error} (Did you mean \`hearsay sim converge …\`?)`;
  const [, ...hints] =
    (isKnown ? FLAG_HINTS : COMMAND_HINTS).find(([guess]) => guess.test(word)) ?? [];
  const hint = hints.find((one) => !one.startsWith('--') || flags.includes(one.split(',')[0]!));
  if (hint !== undefined)
    return `${error} (Did you mean ${hint.startsWith('--') ? hint : `\`hearsay sim ${hint}\``}?)`;
  return line === error
    ? `${error} (See \`hearsay sim ${isKnown ? `${command} ` : ''}--help\`)`
    : line;
}
