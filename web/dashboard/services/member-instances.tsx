import type { JSX } from 'preact';
import { withCalls } from '../../../src/agent/client/calls/with-calls.ts';
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import { withoutStream } from '../../../src/core/index.ts';
import type { ServiceInstance } from '../../../src/features/services/instance.ts';
import { client } from '../agent/live-cluster.ts';
import { usePolledAnswer } from '../agent/use-answer.ts';
import { Problem } from '../problem.tsx';
import { InstanceTable } from './instance-table.tsx';

/** The services of one member, with the current calls of its skills. */
export function MemberInstances(props: {
  member: ListedMember;
  instances: readonly ServiceInstance[];
}): JSX.Element {
  const { address, status } = props.member;
  const { problem, value } = usePolledAnswer(async () => client.skills());
  // A dead member reports no calls, so only the lack of a server identifies its skills.
  const instances = withCalls(props.instances, value).map((each) =>
    status === 'dead' && each.address === withoutStream(address) ? { ...each, calls: null } : each,
  );
  return (
    <>
      <Problem error={problem} />
      {value && <InstanceTable instances={instances} by="service" />}
    </>
  );
}
