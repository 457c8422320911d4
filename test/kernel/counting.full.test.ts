/**
 * Five real processes count under a lock, through an upgrade from the last release and faults.
 * `INCREMENTS=0` runs the faults one right after another.
 */
import { test } from 'vitest';
import { buildWith, LOCK_IGNORES_MAP } from '../mutations/controls.ts';
import { LAST_RELEASE } from '../released/build.ts';
import { requireRelease } from '../released/required-release.ts';
import { gapsOf, lossesOf, NO_LOSSES, rejectionsOf } from './check-counts.ts';
import { FAULTS, inject, type Fault } from './counter-faults.ts';
import { Counters, SETUPS } from './counters.ts';

/** After the upgrade. The processes also count during the faults, so they may get much further. */
const INCREMENTS = Number(process.env.INCREMENTS ?? 10_000);
const SIZE = 5;
const EXPECTED_CODES = ['LOCK_LOST', 'MAP_UNAVAILABLE', 'NOT_RUNNING', 'WRITE_TIMEOUT'];
const timeout = 1_800_000;

requireRelease();

test.concurrent.for(SETUPS)('no increment is lost: %s', { timeout }, async (setup, context) => {
  const { expect } = context;
  const counters = await Counters.open(context, setup, SIZE);
  const { history } = counters;
  context.onTestFinished(() => void process.stdout.write(summaryOf(setup, counters)));
  counters.release = LAST_RELEASE.build();
  counters.start(counters.all);
  await counters.untilAllCount();
  counters.release = undefined;
  await inject(counters, 'restart one at a time, the leader first');
  expect(lossesOf(history.entries), 'in the upgrade').toEqual(NO_LOSSES);

  const upgraded = counters.increments;
  const faults = (Object.keys(FAULTS) as Fault[]).filter(
    (fault) => setup === 'Postgres' || !fault.includes('Postgres'),
  );
  for (const [i, fault] of faults.entries()) {
    await counters.countTo(upgraded + (INCREMENTS * (i + 1)) / faults.length);
    await inject(counters, fault);
    expect(lossesOf(history.entries), fault).toEqual(NO_LOSSES);
  }
  expect(EXPECTED_CODES).toEqual(
    expect.arrayContaining(Object.keys(rejectionsOf(history.entries))),
  );
  expect(history.matching(/^throws/)).toEqual([]);
});

test('the check fails if a lock ignores the map', async (context) => {
  const counters = await Counters.open(context, 'fixed addresses', SIZE);
  counters.release = buildWith(context, LOCK_IGNORES_MAP);
  counters.start(counters.all);
  await counters.until('both kinds of loss', () =>
    Object.values(lossesOf(counters.history.entries)).every((found) => found.length > 0),
  );
});

function summaryOf(setup: string, { history, increments }: Counters): string {
  const rejections = JSON.stringify(rejectionsOf(history.entries));
  const title = `${setup}: ${increments} increments, rejections ${rejections}, longest gaps:`;
  return [title, ...gapsOf(history.entries), ''].join('\n');
}
