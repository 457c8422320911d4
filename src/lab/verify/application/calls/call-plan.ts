import { Plan, type Life } from '../application-scenario.ts';
import { formatLoad, type Load } from './load.ts';

/** A scenario of calls so far. */
export class CallPlan extends Plan {
  /** True if the scenario may use `onePerKey`, declines and the limits of long calls. */
  hasTurns = false;
  /** The arguments of each process's `serve` commands. A gateway has none. */
  readonly skills = new Map<string, readonly string[]>();

  /** Adds processes that serve these skills as soon as they have joined, or `lateMs` later. */
  start(kind: string, count: number, skills: readonly string[] = [], atMs = 0, lateMs = 0): Life[] {
    return Array.from({ length: count }, () => {
      const startMs = atMs + 20 * (this.nodes.length % 20);
      return this.live(this.add(kind, startMs), skills, startMs, lateMs);
    });
  }

  /** Adds a life to a process that starts or restarts at this time. */
  live(name: string, skills: readonly string[], startMs: number, lateMs = 0): Life {
    const life = { name, startMs, endMs: Infinity };
    this.lives.push(life);
    this.skills.set(name, skills);
    for (const skill of skills) this.command(startMs + lateMs, name, 'serve', skill);
    return life;
  }

  load(atMs: number, { name }: Life, load: Partial<Load>): void {
    this.command(atMs, name, 'load', formatLoad(load));
  }
}

/** By then, the first processes have joined and know each other's skills. */
export const WARM_MS = 4000;
