import { NAME_BYTES_MAX } from '../../core/check-config.ts';
import { byType, codecOf, integer, list, oneOf, record, route, text } from '../fields.ts';
import type { AliveMessage, FabricMessage, LedgerBlock, PushedItem } from './messages.ts';

/** ECDSA signature, key identifier and the frame around them. */
const SIGNATURE_BYTES = 140;

const name = text(1, NAME_BYTES_MAX);
const aliveFields = {
  name,
  peer: route,
  start: integer,
  number: integer,
  isLast: oneOf(false, true),
};
const blockFields = { height: integer, text: text(0, 50_000) };
const item = byType<PushedItem>({ alive: aliveFields, block: blockFields });
const alive = record<AliveMessage>({ type: oneOf('alive' as const), ...aliveFields });
const block = record<LedgerBlock>({ type: oneOf('block' as const), ...blockFields });
const height = { height: integer };

/** A custom format, since only simulations use it. */
export const fabricCodec = codecOf(
  byType<FabricMessage>({
    push: { items: list(item) },
    'member-request': { from: alive },
    'member-response': { alive: list(alive) },
    height,
    'height-reply': height,
    'block-request': height,
    blocks: { blocks: list(block) },
    proposal: { name },
    leader: { name },
  }),
  (message) => SIGNATURE_BYTES * signaturesIn(message),
);

/** An `alive` message has a second signature, for the peer's internal endpoint. */
function signaturesIn(message: FabricMessage): number {
  if ('items' in message)
    return message.items.reduce((sum, { type }) => sum + (type === 'alive' ? 2 : 1), 0);
  if ('alive' in message) return 2 * message.alive.length;
  return message.type === 'member-request' ? 2 : 1;
}
