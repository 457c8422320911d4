import type { Command } from 'commander';
import { exitWithUsageError } from '../../../cli/flags.ts';

/** Ends the program if a run needs more memory than is free. Returns how often it fits. */
export function checkMemory(command: Command, neededBytes: number): number {
  const available = process.availableMemory();
  if (neededBytes <= available) return Math.floor(available / neededBytes);
  const [needed, free] = [gigabytes(neededBytes), gigabytes(available)];
  const why = `this run needs ${needed} of memory, ${free} are free`;
  return exitWithUsageError(command, '--nodes', why);
}

function gigabytes(bytes: number): string {
  return `${(bytes / 1e9).toFixed(1)} GB`;
}
