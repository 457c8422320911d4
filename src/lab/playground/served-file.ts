/** What the server of `playground --design` tells its page about the user's file. */
export interface ServedFile {
  readonly name: string;
  /** True if `--run` gave a scenario. */
  readonly hasScenario: boolean;
  /** Identifies the file, scenario and topology, to which the page's settings and faults belong. */
  readonly experiment: string;
  /** Changes whenever the file is saved or the server restarts. */
  readonly revision: string;
}
