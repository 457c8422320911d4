import { info, ownName } from '../agent/live-cluster.ts';
import type { Accusation, ProbePath } from './shown-event.ts';

interface Witnesses {
  readonly accuser?: string;
  readonly accusers?: readonly Accusation[];
  readonly path?: ProbePath | undefined;
}

/** A guest probes members too, under a random name that no list shows. */
export function withOwnName<T extends object>(event: T): T {
  const { accuser, accusers, path }: Witnesses = event;
  const shown = (name: string): string => (name === info.value?.name ? ownName() : name);
  const helpers = path?.helpers.map((helper) => ({ ...helper, name: shown(helper.name) }));
  return {
    ...event,
    ...(accuser !== undefined && { accuser: shown(accuser) }),
    ...(accusers && { accusers: accusers.map(({ by, met }) => ({ by: shown(by), met })) }),
    ...(path && { path: { ...path, helpers } }),
  };
}
