/** Types of a key rotation, for the library and the HTTP client. */

/** Steps in their order. Each begins after all live members have confirmed the one before. */
export const ROTATION_STEPS = ['prepare', 'install', 'use', 'remove'] as const;

/** Options of `rotateKeys`. */
export interface RotateKeysOptions {
  /** The new secret. Default: a random one, if each member can save it in its `secretFile`. */
  readonly secret?: string | undefined;
  /** Goes on although members have failed. They need the new secret to return. Default: false. */
  readonly force?: boolean | undefined;
  /** Time for a member to confirm a step: 1 to 600,000 ms. Default: 5,000. */
  readonly timeoutMs?: number | undefined;
  /** Called after each step. */
  readonly onProgress?: ((progress: RotationProgress) => void) | undefined;
}

/** Argument of `onProgress` during `rotateKeys`. */
export interface RotationProgress {
  /** The step that has finished: `prepare`, `install`, `use` or `remove`, in this order. */
  readonly step: (typeof ROTATION_STEPS)[number];
  /** Number of members that have confirmed the step. */
  readonly members: number;
}

/** Result of `rotateKeys`. */
export interface RotatedKeys {
  /** Fingerprint of the new secret. */
  readonly fingerprint: string;
  /** Number of members that have only the new secret now. */
  readonly members: number;
  /** Members that have the new secret only in memory. Configure it there before they restart. */
  readonly unsaved: readonly string[];
  /** Members that had failed, or have left meanwhile. They need the new secret to return. */
  readonly excluded: readonly string[];
}
