import { Tinypool } from 'tinypool';
import { memoryLimit } from './memory.ts';

/** Workers cannot load TypeScript, as in the tests. */
export const IS_COMPILED = import.meta.url.endsWith('.js');

/**
 * Starts workers that call one function of the lab.
 *
 * @param file compiled module in the folder of the lab
 * @param name name of the exported function
 */
export function openPool(file: string, name: string, workers: number): Tinypool {
  return new Tinypool({
    filename: new URL(`../${file}`, import.meta.url).href,
    name,
    minThreads: workers,
    maxThreads: workers,
    // Workers would inherit flags that only suit the main program, such as --input-type.
    execArgv: [],
    // The default of Node.js is 4 GB.
    resourceLimits: { maxOldGenerationSizeMb: memoryLimit() / workers / 1e6 },
  });
}
