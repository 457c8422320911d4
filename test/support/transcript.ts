/**
 * The format that all transcripts share. An unindented line is a command, or a comment if it starts
 * with `#`. Indented lines are output: each run drops them and writes them again.
 */
export type Commands = Readonly<Record<string, (...words: string[]) => unknown>>;

export class Transcript {
  readonly #lines: string[] = [];

  /** Adds a line of output below the running command. */
  note(text: string): void {
    this.#lines.push(`  ${text}`);
  }

  /** Runs the commands in `text` one after another, and returns them with their output. */
  async play(text: string, commands: Commands): Promise<string> {
    for (const line of text.split('\n').filter((one) => !one.startsWith(' '))) {
      this.#lines.push(line);
      if (line === '' || line.startsWith('#')) continue;
      const [name = '', ...words] = line.split(' ');
      const command = commands[name];
      if (command === undefined) throw new Error(`unknown command ${name}`);
      await command(...words);
    }
    return this.#lines.join('\n');
  }
}
