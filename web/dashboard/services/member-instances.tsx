import type { JSX } from 'preact';
import { withCalls } from '../../../src/agent/client/calls/with-calls.ts';
import type { ServiceInstance } from '../../../src/features/services/instance.ts';
import { client } from '../agent/live-cluster.ts';
import { usePolledAnswer } from '../agent/use-answer.ts';
import { Problem } from '../problem.tsx';
import { InstanceTable } from './instance-table.tsx';

/** The services of one member, with the current calls of its skills. */
export function MemberInstances(props: { instances: readonly ServiceInstance[] }): JSX.Element {
  const { problem, value } = usePolledAnswer(async () => client.skills());
  return (
    <>
      <Problem error={problem} />
      {value && <InstanceTable instances={withCalls(props.instances, value)} by="service" />}
    </>
  );
}
