/** Routes with which a program in any language offers a service. */
import { z } from 'zod';
import { formatAddress, HearsayError, ipOf, UsageError } from '../../core/index.ts';
import { fields, tags } from '../api/fields.ts';
import { route, type AgentParts, type ApiContext } from '../api/route.ts';
import type { InstanceKey } from '../services/registered-services.ts';

/** Outlasts a short pause of the program. */
const TTL_MS_DEFAULT = 10_000;
/** Every change goes to all members, so an instance must not come and go faster. */
const TTL_MS_MIN = 1000;
/** Limits how long a forgotten instance gets traffic. */
const TTL_MS_MAX = 3_600_000;
const TTL_TEXT = `expected milliseconds from ${TTL_MS_MIN} to ${TTL_MS_MAX}`;

const hostQuery = { host: z.string().default('') };

export const registrationRoutes = [
  route('PUT', '/v1/services/{name}/{port}', {
    role: 'write',
    summary: 'Register a service instance, or renew its registration',
    isVital: true,
    query: hostQuery,
    body: fields({
      ttlMs: z
        .number(TTL_TEXT)
        .min(TTL_MS_MIN, TTL_TEXT)
        .max(TTL_MS_MAX, TTL_TEXT)
        .default(TTL_MS_DEFAULT)
        .describe('The instance is withdrawn unless this request is repeated within this time'),
      tags: tags.optional(),
      weight: z.number().default(1).describe('Its relative share of the traffic'),
    }),
    answer: z.object({ created: z.boolean().describe('False for a renewal') }),
    handle: (call) => {
      const { agent, body } = call;
      const terms = { ...body, tags: body.tags ?? {} };
      return { created: agent.registered.register(instanceOf(call), terms) };
    },
  }),
  route('DELETE', '/v1/services/{name}/{port}', {
    role: 'write',
    summary: 'Withdraw a registered service instance',
    query: hostQuery,
    answer: z.object({ withdrawn: z.boolean().describe("False if it wasn't registered") }),
    handle: (call) => ({ withdrawn: call.agent.registered.withdraw(instanceOf(call)) }),
  }),
];

interface Call {
  readonly agent: AgentParts;
  readonly context: ApiContext;
  readonly path: { readonly name: string; readonly port: string };
  readonly query: { readonly host: string };
}

/** @throws HearsayError BAD_OPTION or NO_ACCESS */
function instanceOf({ agent, context, path, query }: Call): InstanceKey {
  const port = Number(path.port);
  if (!/^[1-9]\d*$/.test(path.port) || port > 65_535)
    throw new UsageError('BAD_OPTION', 'the path must end with a port from 1 to 65535');
  // Each spelling of an address would otherwise be another instance.
  const canonical = formatAddress(query.host, port);
  const host = canonical === undefined ? query.host.toLowerCase() : ipOf(canonical);
  const { members, name } = agent.cluster;
  const address = members.get(name)?.address;
  const isOwn = ['', '0.0.0.0', '::', address && ipOf(address)].includes(host);
  if (!isOwn && context.env.caller.role !== 'admin')
    throw new HearsayError('NO_ACCESS', 'naming another host requires the admin role');
  return { service: path.name, port, host: isOwn ? undefined : host };
}
