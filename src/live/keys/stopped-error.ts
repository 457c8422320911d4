import type { RotationProgress } from '../../cluster/key-rotation.ts';
import { HearsayError } from '../../core/index.ts';
import { listedNames } from '../../core/listed-names.ts';
import { BUSY, CANNOT_SAVE, LEASE_MS } from './messages.ts';

export const NO_ANSWER = 'no answer';
export const HAS_FAILED = 'failed, and would be locked out';

const ADVICE: ReadonlyMap<string, string> = new Map([
  [NO_ANSWER, 'resume, upgrade or evict such members, or renew their certificates'],
  [HAS_FAILED, 'restart or evict such members, renew their certificates, or set `force`'],
  [BUSY, `wait for its end, or ${LEASE_MS / 1000} s if it has stopped`],
  [CANNOT_SAVE, 'give such members a writable secret file, or supply a key that you keep'],
]);

/** @param failures reasons by member */
export function stoppedError(
  step: RotationProgress['step'],
  failures: ReadonlyMap<string, string>,
): HearsayError {
  const reasons = [...new Set(failures.values())];
  const groups = reasons.map((reason) => {
    const names = [...failures.keys()].filter((name) => failures.get(name) === reason);
    return `${listedNames(names.sort())}: ${reason}`;
  });
  const where = step === 'prepare' ? 'before any change' : `at the step "${step}"`;
  const advice = [...ADVICE]
    .filter(([start]) => reasons.some((reason) => reason.startsWith(start)))
    .map(([, text]) => text)
    .concat('rotate again');
  const isUnreachable = reasons.includes(NO_ANSWER) || reasons.includes(HAS_FAILED);
  return new HearsayError(
    isUnreachable ? 'MEMBER_UNREACHABLE' : 'HANDLER_FAILED',
    `the rotation stopped ${where} (${groups.join('; ')}): ${advice.join(', then ')}`,
  );
}
