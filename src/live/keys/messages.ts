/** Direct messages of a key rotation. One node leads it, and each member confirms each step. */
import { z } from 'zod';
import { KEYS_MAX } from '../../core/transport/keyring.ts';

export const ROTATION_MESSAGE = 'hearsay:rotate';

/** Refusal of a member that would lose the new key at a restart. */
export const CANNOT_SAVE = 'cannot save the new key';
/** Start of the refusal of a member that follows another leader. */
export const BUSY = 'busy with a rotation';

/** Time without a step after which another node may lead. A step takes a few seconds. */
export const LEASE_MS = 30_000;

/** The public key of the leader's `KeyExchange` identifies a rotation. */
const rotation = z.string().max(64);
const fingerprint = z.string().max(8);

export const requestSchema = z.lazy(() =>
  z.discriminatedUnion('step', [
    z.object({ rotation, step: z.literal('prepare'), mustSave: z.boolean() }),
    z.object({
      rotation,
      step: z.literal('install'),
      wrapped: z.string().max(64),
      /** Keys that members encrypt with. */
      inUse: z.array(fingerprint),
    }),
    z.object({ rotation, step: z.enum(['use', 'remove', 'cancel']) }),
  ]),
);
export type RotationRequest = z.infer<typeof requestSchema>;

const confirmation = z.lazy(() =>
  z.object({
    /** Public key of the member's `KeyExchange`. */
    publicKey: rotation,
    /** The first key encrypts. */
    keys: z
      .array(z.object({ id: z.number(), fingerprint }))
      .min(1)
      .max(KEYS_MAX),
    /** True if the secret file has these keys. */
    isSaved: z.boolean(),
  }),
);
export type Confirmation = z.infer<typeof confirmation>;

export const replySchema = z.lazy(() =>
  z.union([confirmation, z.object({ refused: z.string().max(400) })]),
);
export type RotationReply = z.infer<typeof replySchema>;
