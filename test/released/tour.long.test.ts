/** `sim tour --json` keeps the names of its stops and their figures. */
import { expect, test } from 'vitest';
import { hearsay } from '../support/sim-command.ts';

/** The released names, listed here to save running the release's tour too. Never remove a name. */
const FIGURES = {
  discovery: 'small medium large',
  fanout: 'one two four eight',
  'push-pull': 'push pull both pushMessages pullMessages bothMessages',
  faults: 'healthy lossy failed both',
  load: 'swimSmall swimLarge tablesSmall tablesLarge',
  timeouts: 'shortMs longMs shortAlarms longAlarms',
  rumors: 'rumorResidue repairResidue rumorMessages repairMessages',
  sync: 'small large changed threeWay full',
  quorum: 'writes locks locksBefore',
  zones: 'off on firstSyncs lastSyncs',
  redis: 'minoritySuspectedMs majorityFailedMs minorityFailedMs',
  fabric: 'push pull missed',
};

test.for(Object.entries(FIGURES))('the stop %s keeps its figures', async ([stop, names]) => {
  const { out } = await hearsay('sim', 'tour', stop, '--json', '--workers', '1');
  const [result] = JSON.parse(out);
  expect(result.stop).toBe(stop);
  expect(Object.keys(result.figures)).toEqual(expect.arrayContaining(names.split(' ')));
});
