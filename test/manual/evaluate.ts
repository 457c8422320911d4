/** Lets a test use the variables and functions of a running sample. */
import { expect } from 'vitest';
import type { AppProcess } from '../support/app-process.ts';

/** Goes after a sample. It evaluates each line of the standard input. */
export const EVALUATOR = `
  (await import('node:readline')).createInterface(process.stdin).on('line', async (line) => {
    console.log('=', JSON.stringify({ value: await eval(line) }));
  });`;

/** Waits until the sample has run, and resolves with the value of an expression in it. */
export async function evaluate<T = unknown>(app: AppProcess, expression: string): Promise<T> {
  const reply = app.line(/^= (.*)/, app.lines.length);
  app.child.stdin.write(`${expression}\n`);
  return (JSON.parse((await reply)[1]!) as { value: T }).value;
}

/** Waits until an expression has this value. */
export async function becomes(app: AppProcess, expression: string, value: unknown): Promise<void> {
  await expect.poll(async () => evaluate(app, expression), { timeout: 30_000 }).toEqual(value);
}

export const nameOf = async (app: AppProcess) => evaluate<string>(app, 'cluster.self.name');

/** Returns code that waits until a condition holds. */
export const waitFor = (condition: string): string =>
  `while (!(${condition})) await new Promise((resolve) => setTimeout(resolve, 20));`;
