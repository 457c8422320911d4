/** Keeps a build out of the cluster, because a framework evaluates the modules of routes in it. */
import type { DiscoveryOptions } from '../../cluster/options/join-cluster-options.ts';
import { ReportLimit } from '../../core/index.ts';
import { SILENT } from '../../core/logger.ts';
import { printable } from '../../core/printable.ts';
import { drawSecret } from '../net/secret.ts';
import type { Discovery } from './discover.ts';
import { isOn } from './plan.ts';

export function isBuild(): boolean {
  return isNextBuild() || isOn('HEARSAY_BUILD');
}

/** Also true in the workers of `next dev`, which evaluate a page to find its paths. */
function isNextBuild(): boolean {
  const { env } = process;
  return env['NEXT_PHASE'] === 'phase-production-build' || env['IS_NEXT_WORKER'] === 'true';
}

/**
 * Describes a guest of an empty cluster, so that the calls of a module work and have no effect. It
 * needs none of the secrets, files and servers of the application.
 */
export function discoveryInBuild(options: DiscoveryOptions): Discovery {
  // A server that inherits the variable from its image must not run alone in silence.
  if (isOn('HEARSAY_BUILD')) process.emitWarning(IS_SET, 'HearsayWarning');
  const { name, tags, tuning } = options ?? {};
  // Nor must it skip a migration. Only Next.js itself says for certain that this is a build.
  const processes = { refusal: NO_LOCKS, reportSkipped: isNextBuild() ? warnOfSkip : undefined };
  return {
    options: {
      name: name || 'build',
      tags,
      tuning,
      guest: true,
      secret: drawSecret(),
      logger: SILENT,
    },
    source: { options: {}, place: 'nowhere', processes },
    type: 'one-machine',
    why: 'this is a build',
    isBuild: true,
    given: options,
  };
}

function warnOfSkip(what: string): void {
  const text = `a Next.js build cannot acquire locks, so it skips ${what}: ${SKIP_ADVICE}`;
  if (skips.isFirst(text)) process.emitWarning(printable(text), 'HearsayWarning');
}

/** A build evaluates a module once for each route. */
const skips = new ReportLimit();
const SKIP_ADVICE = 'if the build needs that, set HEARSAY_GUEST=1 for it';
const IS_SET =
  'HEARSAY_BUILD is set, so this process will not join a cluster: set it only for a build';
const NO_LOCKS =
  'a build does not join a cluster, so it cannot acquire locks: move this call into the ' +
  '`shareCluster` callback, which builds skip, or build with HEARSAY_GUEST=1';
