import type { TestContext } from 'vitest';
import { skipWithout } from '../required-tool.ts';
import { Crowd, type CrowdOptions } from './crowd.ts';

/** Starts a crowd that stops with the test. */
export async function startCrowd(
  context: TestContext,
  size: number,
  options?: CrowdOptions,
): Promise<Crowd> {
  skipWithout(context, "Linux's loopback range", () => process.platform === 'linux');
  const crowd = await Crowd.start(size, options);
  context.onTestFinished(() => crowd.close());
  return crowd;
}
