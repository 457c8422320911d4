/** Types of a key rotation, for the library and the HTTP client. */

/** Steps in their order. Each begins after all live members have confirmed the one before. */
export const ROTATION_STEPS = ['prepare', 'install', 'use', 'remove'] as const;

export interface RotateKeysOptions {
  /** The new key. Default: a random one, if each member can save it in its `secretFile`. */
  readonly secret?: string | undefined;
  /** Go on although members have failed. They cannot return without the new key. */
  readonly force?: boolean | undefined;
  /** Time for a member to confirm a step: 1 to 600,000 ms. Default: 5,000. */
  readonly timeoutMs?: number | undefined;
  /** Called after each step. */
  readonly onProgress?: ((progress: RotationProgress) => void) | undefined;
}

export interface RotationProgress {
  readonly step: (typeof ROTATION_STEPS)[number];
  /** Number of members that have confirmed the step. */
  readonly members: number;
}

export interface RotatedKeys {
  /** Fingerprint of the new key. */
  readonly fingerprint: string;
  /** Number of members that have only this key now. */
  readonly members: number;
  /** Members that have the key only in memory. */
  readonly unsaved: readonly string[];
  /** Members that had failed, or have left meanwhile. They need the new key to return. */
  readonly excluded: readonly string[];
}
