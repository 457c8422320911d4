import { freePorts, startProgram, type RealProgram } from './real-programs.ts';

const SIGNALS = { leave: 'SIGTERM', kill: 'SIGKILL', publish: 'SIGUSR1' } as const;

/** What happens to a node: it is started, again if it runs, or gets a signal. */
export type Step = readonly [action: 'start' | keyof typeof SIGNALS, node: number];

/**
 * Real nodes that print what they see of others, such as `4001 joined`. Their last arguments are
 * their own port and that of the first node.
 */
export class RealCluster {
  readonly #start: (args: readonly string[]) => RealProgram;
  readonly #ports: readonly number[];
  readonly #nodes: RealProgram[] = [];
  /** All instances in the order of their start. */
  readonly #instances: RealProgram[] = [];

  private constructor(command: string, args: readonly string[], ports: readonly number[]) {
    this.#start = (own) => startProgram(command, [...args, ...own]);
    this.#ports = ports;
  }

  static async create(command: string, args: readonly string[], nodes: number) {
    // The first node has the lowest address, as in a simulation.
    const ports = (await freePorts(nodes)).toSorted((a, b) => a - b);
    return new RealCluster(command, args, ports);
  }

  apply([action, node]: Step): void {
    if (action !== 'start') {
      this.#nodes[node]!.child.kill(SIGNALS[action]);
      return;
    }
    this.#nodes[node]?.child.kill('SIGKILL');
    const program = this.#start([`${this.#ports[node]}`, `${this.#ports[0]}`]);
    this.#nodes[node] = program;
    this.#instances.push(program);
  }

  /** Lines that an instance has printed, with names instead of ports: `n1 joined`. */
  reportsOf(instance: number): string[] {
    const program = this.#instances[instance]!;
    const output = program.output();
    if (program.child.exitCode !== null) throw new Error(output.slice(-2000));
    return Array.from(output.matchAll(/^(\d+) (\w+)$/gm), ([line, number, report]) => {
      const node = this.#ports.indexOf(Number(number));
      return node === -1 ? line : `n${node} ${report}`;
    });
  }
}
