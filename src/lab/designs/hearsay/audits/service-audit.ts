/**
 * Checks the guarantees of services, with the code that `cluster.services` uses.
 *
 * At any time, a node lists the passing instances that it has heard of, on the members that it
 * knows to be live, and on unsound ones only if there are no others. It never lists an instance of
 * an earlier process, or one whose check has never passed. `pick` and `watch` agree with the list.
 * At rest, each node has heard exactly what the running programs offer.
 */
import type { NodeId } from '../../../../core/index.ts';
import { EventStream } from '../../../../features/kit/event-stream.ts';
import type { Offer } from '../../../../features/services/api/offers.ts';
import { SERVICE_PREFIX } from '../../../../features/services/instance.ts';
import type { ServiceEntry, ServiceInstance } from '../../../../features/services/instance.ts';
import type { Checker, Observed, Report } from '../../../../sim/checkers/checker.ts';
import { refusalOf } from '../../../../sim/scenario/scenario-run.ts';
import type { OfferSpec } from '../command-arguments.ts';
import type { HearsaySimulation } from '../hearsay-simulation.ts';
import type { AuditedEvent } from './call-commands.ts';
import { Programs, type Program } from './programs.ts';

interface AuditedService {
  readonly name: string;
  /** What each program offers now, by port. */
  readonly offers: WeakMap<Program, Map<number, { spec: OfferSpec; readonly offer: Offer }>>;
  /** Instances whose check has ever passed. */
  readonly passed: Set<`${NodeId} ${number}`>;
  readonly watches: WeakMap<Program, { readonly stream: Lists; last: string }>;
}

type Lists = EventStream<ServiceInstance[]>;
type Listed = Pick<ServiceInstance, 'member' | 'port' | 'weight' | 'load'>;

class ServiceAudit implements Checker {
  readonly name = 'services';
  readonly #programs: Programs;
  readonly #services = new Map<string, AuditedService>();

  constructor(simulation: HearsaySimulation) {
    this.#programs = new Programs(simulation);
    simulation.on((host, event: AuditedEvent) => {
      if (event.type !== 'offer-wanted') return;
      refusalOf(() => applyOffer(this.#serviceOf(event.service), this.#programs.use(host), event));
    });
  }

  observe(run: Observed, report: Report): void {
    for (const service of this.#services.values()) {
      for (const program of this.#programs.running) {
        const problem = listProblem(service, program) ?? useProblem(service, program);
        if (problem !== undefined) report(program.host.name, `${service.name}: ${problem}`);
      }
      for (const programs of this.#programs.atRest(run)) {
        const offered = healthText(programs.flatMap((program) => offeredBy(service, program)));
        for (const program of programs) {
          const heard = healthText(heardBy(service, program));
          if (heard === offered) continue;
          report(
            program.host.name,
            `${service.name}: it sees the instances ${heard} instead of ${offered}`,
          );
        }
      }
    }
  }

  #serviceOf(name: string): AuditedService {
    const service = this.#services.get(name) ?? {
      name,
      offers: new WeakMap(),
      passed: new Set(),
      watches: new WeakMap(),
    };
    this.#services.set(name, service);
    return service;
  }
}

/** Subscribes to a run, and makes its offers. */
export function auditServices(simulation: HearsaySimulation): Checker {
  return new ServiceAudit(simulation);
}

function applyOffer(service: AuditedService, program: Program, spec: OfferSpec): void {
  const { port, weight } = spec;
  if (!service.offers.has(program)) service.offers.set(program, new Map());
  const offers = service.offers.get(program)!;
  if (spec.state === 'withdrawn') {
    offers.get(port)?.offer.withdraw();
    offers.delete(port);
    return;
  }
  const check = (): unknown => {
    const state = offers.get(port)?.spec.state;
    if (state === 'passes') service.passed.add(`${program.instance} ${port}`);
    return state;
  };
  const offer = offers.get(port)?.offer ?? program.services.offer(service.name, { port, check });
  offers.set(port, { spec, offer });
  offer.update({ weight });
  offer.setLoad(spec.load);
}

function listProblem(service: AuditedService, program: Program): string | undefined {
  const passing = heardBy(service, program).filter(({ passes }) => passes);
  const unchecked = passing.filter(({ nodeId, port }) => !service.passed.has(`${nodeId} ${port}`));
  if (unchecked.length > 0)
    return `${textOf(unchecked)} are marked healthy but never passed a check`;
  const sound = passing.filter(({ quality }) => quality === 'sound');
  const expected = textOf(sound.length > 0 ? sound : passing);
  const listed = textOf(program.services.list(service.name));
  return listed === expected ? undefined : `it lists ${listed}, not ${expected}`;
}

/** Compares `pick` and `watch` with the list. */
function useProblem({ name, watches }: AuditedService, program: Program): string | undefined {
  const { services } = program;
  const list = services.list(name);
  const weighty = list.filter(({ weight }) => weight > 0);
  const picked = services.pick(name);
  if (picked === undefined ? weighty.length > 0 : !weighty.includes(picked))
    return `it picked ${textOf(picked ? [picked] : [])} from ${textOf(list)}`;
  const withoutLoads = (all: Listed[]): string => textOf(all.map((one) => ({ ...one, load: 0 })));
  const watch = watches.get(program) ?? { stream: services.watch(name) as Lists, last: 'nothing' };
  watches.set(program, watch);
  for (const item of EventStream.takeUnread(watch.stream))
    watch.last = Array.isArray(item) ? withoutLoads(item) : item.type;
  const listed = withoutLoads(list);
  return watch.last === listed ? undefined : `watch() last yielded ${watch.last}, not ${listed}`;
}

/** The instances in the state that a node has of the live members. */
function heardBy({ name }: AuditedService, program: Program) {
  return program
    .heldValues<{ nodeId: NodeId; entries: ServiceEntry[] }>(SERVICE_PREFIX + name)
    .filter(({ member, value }) => value.nodeId === member.nodeId)
    .flatMap(({ member: { name: member, nodeId, quality }, value }) =>
      value.entries.map((entry) => ({ ...entry, member, nodeId, quality, passes: !entry.why })),
    );
}

function offeredBy({ offers }: AuditedService, program: Program) {
  return Array.from(offers.get(program)?.values() ?? [], ({ spec }) => ({
    ...spec,
    member: program.host.protocol.info.name,
    passes: spec.state === 'passes',
  }));
}

function healthText(instances: readonly (Listed & { readonly passes: boolean })[]): string {
  const names = instances.map((one) => nameOf(one) + (one.passes ? '' : ' failing'));
  return `[${names.sort().join(', ')}]`;
}

function textOf(instances: readonly Listed[]): string {
  return `[${instances.map(nameOf).join(', ')}]`;
}

function nameOf({ member, port, weight, load }: Listed): string {
  return `${member}:${port}*${weight}@${load}`;
}
