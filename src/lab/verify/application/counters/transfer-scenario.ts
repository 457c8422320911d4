/**
 * Counters whose values take a while to transfer. Writers crash and readers are cut off in the
 * middle of that. Then a deploy replaces every process, so that only what members pass on survives.
 */
import type { Fault } from '../../../../sim/faults/fault.ts';
import type { Life, Plan } from '../application-scenario.ts';

/** Adds the faults and calls to a plan whose processes are running. */
export function planTransfers(plan: Plan): void {
  plan.faults.push({ atMs: 0, type: 'bandwidth', bitsPerSecond: plan.pick([5e6, 2e7, 2e7]) });
  for (let left = plan.between(1, 3); left > 0; left--) {
    write(plan, plan.nowMs, plan.pick(plan.runningAt(plan.nowMs)), plan.pick(['awaited', 'huge']));
    plan.nowMs += SETTLE_MS;
    plan.pick([interruptWriter, cutOffReader])(plan);
    plan.nowMs += SETTLE_MS;
  }
  for (const life of plan.runningAt(plan.nowMs)) {
    plan.addLife(plan.nowMs);
    plan.command((life.endMs = plan.nowMs += DEPLOY_STEP_MS), life.name, 'leave');
  }
  plan.command(plan.nowMs + DEPLOY_STEP_MS, plan.lives.at(-1)!.name, 'lock', 'a awaited 0');
}

function interruptWriter(plan: Plan): void {
  const writer = plan.pick(plan.runningAt(plan.nowMs));
  write(plan, plan.nowMs, writer, 'huge');
  writer.endMs = plan.nowMs += plan.delay(TRANSFER_MS);
  const type = plan.pick(['crash', 'power-off'] as const);
  plan.faults.push({ atMs: writer.endMs, type, node: writer.name });
  plan.addLife(plan.nowMs + plan.delay(SETTLE_MS));
  plan.nowMs += SETTLE_MS;
}

/** The reader misses a write, and is cut off again while it catches up as the next holder. */
function cutOffReader(plan: Plan): void {
  const [writer, reader] = plan.pickSome(plan.runningAt(plan.nowMs), 2) as [Life, Life];
  const mode = plan.pick(['drop', 'reject', 'reject'] as const);
  const cut: Fault = { type: 'partition', groups: [[reader.name]], mode };
  const cutOff = (forMs: number): void => {
    const name = `cut-${plan.faults.length}`;
    plan.faults.push({ atMs: plan.nowMs, ...cut, name });
    plan.faults.push({ atMs: (plan.nowMs += forMs), type: 'heal', name });
  };
  write(plan, plan.nowMs + plan.below(1000), writer, 'huge');
  write(plan, plan.nowMs + 2000, reader, 'awaited');
  cutOff(plan.between(2000, 5000));
  plan.nowMs += plan.below(2 * TRANSFER_MS);
  cutOff(plan.between(1000, 8000));
}

function write(plan: Plan, atMs: number, { name }: Life, style: string): void {
  plan.command(atMs, name, 'lock', `a ${style} 0`);
}

/** About the time that a huge value takes to reach everyone. */
const TRANSFER_MS = 1000;
/** Long enough to declare a member dead, and for its replacement to become a voter. */
const SETTLE_MS = 15_000;
const DEPLOY_STEP_MS = 4000;
