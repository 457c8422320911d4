/** Command line options of the load tests. */
import { SITES, type SiteName } from '../../test/kernel/lock-sites.ts';
import { PHASES } from '../fleet/phases.ts';
import type { BenchOptions } from '../support/measurement.ts';
import { SYSTEMS } from './systems/systems.ts';
import { WORKS } from './works.ts';

export const LOAD_FLAGS = {
  works: { type: 'string' },
  systems: { type: 'string' },
  phases: { type: 'string' },
  sites: { type: 'string' },
  members: { type: 'string' },
  rounds: { type: 'string' },
  seconds: { type: 'string' },
  profile: { type: 'string' },
} as const;

export const LOAD_USAGE = `With one of these options, only --save writes the results:
  --works NAME,…    brokers: ${Object.keys(WORKS).join(', ')}
  --systems NAME,…  fleet, fleet-packed…, application, rest, import, brokers, joins,
                    lost-machines-real:
                    ${Object.keys(SYSTEMS).join(', ')}
                    (default: all but released and bare)
  --phases NAME,…   fleet, fleet-packed…, cpu-model (the start always runs):
                    ${Object.keys(PHASES).join(', ')}
  --sites NAME,…    lock-faults, lock-recovery: ${Object.keys(SITES).join(', ')}
  --members N,…     locks: numbers of processes; fleet (40), fleet-packed (100),
                    lost-machines-real (5): one number; cpu-model (100,200,400)
  --rounds N        brokers, locks, cache: rounds after the warm-up (6, 7, 9);
                    work-queue, streams (5);
                    fleet, application, rest (3); fleet-packed, application-12 (1);
                    lost-machines-real (3);
                    import (15); reality (6); joins, join-costs: seeds (5);
                    fleet-events: starts (5); lock-recovery: trials (3); released, calls: pairs
  --seconds N       length of a round (application 180, rest 30, brokers 0.5, locks 0.25),
                    or of soak and lock-faults (600); phase limit: fleet (120), fleet-packed (90)
  --profile FOLDER  application, rest, brokers, locks, soak, work-queue, streams:
                    writes a CPU profile of each process`;

type Flags = { readonly [Flag in keyof typeof LOAD_FLAGS]?: string | undefined };

/** @throws Error with a line for the user */
export function loadOptions(flags: Flags): Omit<BenchOptions, 'quick'> {
  const { works, systems, phases, sites, members, rounds, seconds, profile } = flags;
  return {
    works: works?.split(',').map((name) => known('works', name, WORKS)),
    systems: systems?.split(',').map((name) => known('systems', name, SYSTEMS)),
    phases: phases?.split(',').map((name) => known('phases', name, PHASES)),
    sites: sites?.split(',').map((name) => known('sites', name, SITES) as SiteName),
    members: members?.split(',').map((text) => wholeNumber('members', text, 2)),
    rounds: rounds === undefined ? undefined : wholeNumber('rounds', rounds, 1),
    seconds: seconds === undefined ? undefined : duration(seconds),
    profile,
  };
}

function known(flag: string, name: string, table: object): string {
  if (Object.hasOwn(table, name)) return name;
  throw new Error(`--${flag}: there is no ${name}`);
}

function wholeNumber(flag: string, text: string, least: number): number {
  if (Number.isInteger(Number(text)) && Number(text) >= least) return Number(text);
  throw new Error(`--${flag}: ${text} is not a whole number of at least ${least}`);
}

function duration(text: string): number {
  if (Number.isFinite(Number(text)) && Number(text) > 0) return Number(text);
  throw new Error(`--seconds: ${text} is not a number above 0`);
}
