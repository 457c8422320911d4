/** Calls skills for the clients of the HTTP API and the control socket. */
import type { Cluster } from '../../cluster/cluster.ts';
import { badArgument } from '../../core/arguments.ts';
import { HearsayError, type ErrorCode } from '../../core/index.ts';
import type { Content } from '../../features/kit/content.ts';
import type { ServiceStreamOptions } from '../../features/services/api/callers.ts';
import { isTraced } from '../../membership/api/diagnostics.ts';
import { checkRole } from '../../membership/trust/rights.ts';
import type { ApiContext, RouteParts } from '../api/route.ts';
import { sendContent } from '../api/send-body.ts';
import { errorFields, errorResponse } from '../api/send-error.ts';
import { sendEvents } from '../api/send-events.ts';
import type { CallNotice } from '../client/messages.ts';
import { encodeContent } from '../control/control-content.ts';

export interface HttpCall extends Omit<ServiceStreamOptions, 'signal'> {
  readonly skill: string;
  readonly payload: Content | undefined;
  readonly isStream: boolean;
}

/** @throws HearsayError BAD_OPTION, NOT_PERMITTED, NOT_RUNNING or TOO_MANY_REQUESTS */
export async function callSkill(
  { clientCalls, cluster }: RouteParts,
  context: ApiContext,
  { isStream, payload, skill, ...given }: HttpCall,
): Promise<Response> {
  const { identity, phase, services } = cluster;
  const { caller, outgoing } = context.env;
  // A client could register such a name, and so send the library's own messages as this agent.
  if (!isTraced(skill))
    throw badArgument('skill', 'names that start with hearsay: or hearsay/ are reserved');
  if (!isStream && given.idleMs !== undefined)
    throw badArgument('idle', 'it limits the items of a stream: add `stream`, or use `timeout`');
  // Otherwise a forbidden call would first wait for an instance.
  if (identity !== undefined) checkRole(identity.role, 'send', skill);
  const options = { ...given, signal: clientCalls.admit(outgoing) };
  if (isStream) {
    const items = services.stream(skill, payload, options);
    return sendEvents(context, { return: async () => items.return!() }, notices(cluster, items));
  }
  caller.streams?.track(outgoing, caller.isRevoked);
  try {
    const result = await services.send(skill, payload, options);
    // Closes the connection if the client doesn't read the result.
    if (!options.signal.aborted) caller.streams?.allowStream(outgoing, caller.isRevoked);
    return await sendContent(context, result ?? null);
  } catch (error) {
    if (!(error instanceof HearsayError)) throw error;
    // A 4xx status would promise that the handler didn't run.
    const isCutShort = error.code === 'NOT_RUNNING' && phase === 'running';
    return errorResponse(explained(cluster, error), isCutShort ? 502 : STATUS_BY_CODE[error.code]);
  }
}

async function* notices(
  cluster: Cluster,
  items: AsyncIterable<Content | undefined>,
): AsyncGenerator<CallNotice> {
  try {
    for await (const item of items) yield { type: 'item', ...encodeContent(item) };
    yield { type: 'end' };
  } catch (error) {
    if (!(error instanceof HearsayError)) throw error;
    yield { type: 'failed', error: errorFields(explained(cluster, error)) };
  }
}

/** A daemon that is started beside an application forms a cluster of its own. */
function explained({ members, name }: Cluster, error: HearsayError): HearsayError {
  const isAlone = members.size === 1 && [...members][0]!.name === name;
  if (error.code !== 'NO_SUCH_MEMBER' || !isAlone) return error;
  return new HearsayError(error.code, `${error.message}; ${ALONE}`);
}

const STATUS_BY_CODE: Readonly<Partial<Record<ErrorCode, number>>> = {
  QUEUE_FULL: 503,
  SEND_TIMEOUT: 504,
};
const ALONE = 'this daemon is alone in its cluster, so check that your agents use it as a seed';
