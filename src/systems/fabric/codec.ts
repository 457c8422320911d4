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
  (message) => {
    if ('items' in message) return SIGNATURE_BYTES * message.items.length;
    return SIGNATURE_BYTES * ('alive' in message ? message.alive.length : 1);
  },
);
