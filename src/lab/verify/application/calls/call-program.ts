/**
 * The program that each process runs. It uses only the public API.
 *
 * | command  | argument       | effect                                               |
 * | -------- | -------------- | ---------------------------------------------------- |
 * | `serve`  | `step 4 check` | serves a skill with 4 slots, and with a health check |
 * |          | `step 4 keys`  | … or with `onePerKey`                                |
 * | `load`   | see `load.ts`  | makes calls                                          |
 * | `defect` | `hang 5000`    | breaks its handlers for 5 s; see `Defect`            |
 * | `sick`   | `5000`         | fails its health checks for 5 s                      |
 * | `leave`  |                | drains and exits                                     |
 */
import type { Io } from '../../../../cluster/io.ts';
import { UsageError } from '../../../../core/index.ts';
import type { Command } from '../program.ts';
import { Caller, type Stage } from './caller.ts';
import { Handler, StoppedError } from './handler.ts';
import { Instance, type Defect } from './instance.ts';
import { parseLoad } from './load.ts';
import type { Agent, Skill } from './records.ts';

/** Joins, and starts each command at its time. Resolves when the process has left. */
export async function runCallProgram(
  stage: Stage,
  io: Io,
  leaveTimeoutMs: number,
  commands: readonly Command[],
): Promise<void> {
  const { checker, history, run } = stage;
  const warn = (text: string): void => {
    if (text.includes(StoppedError.TEXT))
      run.report('false-blame', io, 'it logs the error of a handler that was aborted');
  };
  const logger = { debug() {}, info() {}, warn, error: warn };
  const cluster = await io.joinCluster({ leaveTimeoutMs, logger, retry: true });
  const self: Agent = { name: io.name, cluster, leaveTimeoutMs, leaveMs: Infinity, isDown: false };
  io.signal.addEventListener('abort', () => (self.isDown = true));
  const program = new CallProgram(stage, io, self);
  for (const command of commands) {
    if (command.atMs > run.now()) await io.sleep(command.atMs - run.now());
    if (command.command !== 'leave') {
      program.obey(command);
      continue;
    }
    history.changes.push((self.leaveMs = run.now()));
    await cluster.leave();
    return checker.checkDrain(self);
  }
  await new Promise(() => {});
}

class CallProgram {
  readonly #stage: Stage;
  readonly #io: Io;
  readonly #self: Agent;
  readonly #caller: Caller;
  readonly #instances: Instance[] = [];
  readonly #checked: Instance[] = [];

  constructor(stage: Stage, io: Io, self: Agent) {
    this.#stage = stage;
    this.#io = io;
    this.#self = self;
    this.#caller = new Caller(stage, io, self);
    void this.#caller.watchWorkers();
  }

  obey({ argument = '', command }: Command): void {
    const [first, second, ...flags] = argument.split(' ');
    if (command === 'load') void this.#caller.offer(parseLoad(argument));
    else if (command === 'serve') this.#serve(first as Skill, Number(second), flags);
    else if (command === 'defect') this.#break(first as Defect, Number(second));
    else if (command === 'sick') this.#failChecks(Number(first));
    else throw new UsageError('BAD_OPTION', `calls don't support the command "${command}"`);
  }

  #serve(skill: Skill, concurrency: number, flags: readonly string[]): void {
    const [isChecked, onePerKey] = [flags.includes('check'), flags.includes('keys')];
    const { history, run } = this.#stage;
    const instance = new Instance(this.#self, skill, concurrency, run.now());
    const handler = new Handler(this.#stage, this.#io, this.#caller, instance);
    const health = { check: () => run.now() >= instance.sickUntilMs, intervalMs: CHECK_MS };
    this.#self.cluster.services.serve<number>(skill, (message) => handler.handle(message), {
      concurrency,
      ...(onePerKey && { onePerKey }),
      ...(isChecked && health),
    });
    instance.onePerKey = onePerKey;
    this.#instances.push(instance);
    if (isChecked) this.#checked.push(instance);
    history.instances.push(instance);
    history.changes.push(run.now());
  }

  #break(type: Defect, forMs: number): void {
    const untilMs = this.#stage.run.now() + forMs;
    for (const instance of this.#instances) instance.defect = { type, untilMs };
  }

  #failChecks(forMs: number): void {
    const now = this.#stage.run.now();
    for (const instance of this.#checked) instance.sickUntilMs = now + forMs;
    this.#stage.history.changes.push(now, now + forMs);
  }
}

const CHECK_MS = 250;
