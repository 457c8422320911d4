/** Decides which figures of a skill need attention. */
import { sumOfWaits, type WaitFigures } from '../../features/services/calls/report.ts';
import { totalOf, type SkillCalls, type SkillTrouble } from '../client/calls/call-report.ts';

type Skill = Omit<SkillCalls, 'troubles'>;
type Waits = readonly Partial<WaitFigures>[];

/**
 * Causes come before their effects.
 *
 * @param waits by caller and cause
 * @param guessName returns an offered skill with a similar name
 */
export function findTroubles(
  skill: Skill,
  waits: Waits,
  guessName: () => string | undefined,
): SkillTrouble[] {
  const { short = [], busy = [] } = Object.groupBy(waits, ({ shortage }) =>
    shortage ? 'short' : 'busy',
  );
  const broken = [...hung(skill), ...failing(skill)];
  return [...broken, ...noInstance(short, guessName), ...backlog(skill, busy, broken.length > 0)];
}

function* hung({ instances, unreported }: Skill): Generator<SkillTrouble> {
  const [worst, ...others] = instances
    .filter((each) => each.hung > 0)
    .sort((a, b) => b.hung - a.hung);
  if (worst === undefined) return;
  const isDown = unreported.length === 0 && instances.every((each) => each.hung >= each.slots);
  yield {
    type: 'hung',
    level: isDown ? 'failing' : 'warning',
    hung: totalOf(instances, 'hung'),
    slots: totalOf(instances, 'slots'),
    member: worst.member,
    others: others.length,
  };
}

function* failing({ instances, unreported }: Skill): Generator<SkillTrouble> {
  const broken = instances.filter(({ isFailing, isResting }) => isFailing || isResting);
  // If all its slots are hung, that explains an instance's failures.
  const [last, ...others] = broken
    .filter((each) => each.hung < each.slots)
    .sort((a, b) => (a.lastError?.agoMs ?? 0) - (b.lastError?.agoMs ?? 0));
  if (last === undefined) return;
  const { failed, lastError, member, recent } = last;
  // A success ends a rest.
  const isDown = broken.every(
    (each) => each.isResting || each.failed + each.cancelled === each.recent,
  );
  yield {
    type: 'failing',
    level: isDown && broken.length === instances.length + unreported.length ? 'failing' : 'warning',
    member,
    others: others.length,
    recent,
    failed,
    ...(lastError && { lastError }),
  };
}

function* noInstance(waits: Waits, guessName: () => string | undefined): Generator<SkillTrouble> {
  const sum = sumOfWaits(waits);
  if (sum.gaveUp === 0 && sum.oldestWaitMs < RESTART_MS) return;
  // Only callers that were there at the time know that an instance is gone.
  const shortage = (waits.find((each) => each.shortage !== 'unknown') ?? waits[0]!).shortage!;
  const similar = shortage === 'unknown' || shortage === 'gone' ? guessName() : undefined;
  const level = sum.gaveUp > 0 ? 'failing' : 'warning';
  yield { type: 'no-instance', level, shortage, ...sum, ...(similar !== undefined && { similar }) };
}

function* backlog(
  { instances, unreported }: Skill,
  waits: Waits,
  isBroken: boolean,
): Generator<SkillTrouble> {
  const sum = sumOfWaits(waits);
  if (sum.gaveUp === 0 && sum.oldestWaitMs < LONG_WAIT_MS) return;
  const { waitsFor } = instances.find((each) => each.waitsFor !== undefined) ?? {};
  const isFull = instances.length > 0 && instances.every((each) => each.running >= each.slots);
  yield {
    type: 'backlog',
    level: 'warning',
    ...sum,
    running: totalOf(instances, 'running'),
    slots: totalOf(instances, 'slots'),
    lacksSlots: isFull && !isBroken && unreported.length === 0 && waitsFor === undefined,
    ...(waitsFor !== undefined && { waitsFor }),
  };
}

/** Most restarts are quicker, so a shorter wait for an instance is normal. */
const RESTART_MS = 3000;
/** Three times the default timeout. */
const LONG_WAIT_MS = 30_000;
