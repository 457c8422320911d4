import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from '../../cluster/events/logger.ts';
import { HearsayError } from '../../core/index.ts';
import type { SharedNode } from '../../live/shared-node.ts';
import type { SharedTags } from './shared-tags.ts';

/**
 * Joins in the background, and again after each failure. Resolves after the first attempt, or when
 * requests have waited long enough. Never rejects.
 */
export async function stayJoined(
  shared: SharedNode,
  tags: SharedTags,
  logger: Pick<Logger, 'warn'>,
): Promise<void> {
  const { cluster } = shared.node;
  let lastProblem: string | undefined;
  shared.isKept = true;

  function warn(problem: string): void {
    if (problem === lastProblem) return;
    lastProblem = problem;
    logger.warn(`hearsay/next: this process is not sharing tag updates: ${problem}`);
  }

  function retry(error: unknown): void {
    warn(String(error));
    setTimeout(() => void join(), RETRY_MS).unref();
  }

  async function join(): Promise<void> {
    try {
      await shared.join();
      tags.attach(cluster);
      lastProblem = undefined;
    } catch (error) {
      if (!(error instanceof HearsayError && error.code === 'ABORTED')) retry(error);
    }
  }

  cluster.on('closed', ({ reason, error }) => {
    if (reason === 'evicted') warn('it was evicted: restart it');
    else if (reason !== 'left') retry(error ?? reason);
  });
  return Promise.race([join(), sleep(WAIT_MS_MAX, undefined, { ref: false })]);
}

/** A join takes a fraction of this time, and a visitor still waits for the page. */
const WAIT_MS_MAX = 3000;
/** A previous process frees its port or name within seconds. */
const RETRY_MS = 2000;
