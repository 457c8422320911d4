import { writeJson } from '../../../cli/output.ts';

/** Prints the first result as an object, or all results as an array. */
export function printJson(results: readonly object[], isSingle: boolean): void {
  writeJson(isSingle ? results[0] : results, 2);
}
