/** Types of a key rotation, for the library and the HTTP client. */

/** Steps in their order. Each begins after all live members have confirmed the one before. */
export const ROTATION_STEPS = ['prepare', 'install', 'use', 'remove'] as const;

/** Options for `rotateKeys`. */
export interface RotateKeysOptions {
  /**
   * The new secret. Default: a random one, provided every member can save it to its `secretFile`.
   */
  readonly secret?: string | undefined;
  /**
   * Proceeds even if some members have failed. They need the new secret to rejoin. Default: false.
   */
  readonly force?: boolean | undefined;
  /** How long each member has to confirm a step: 1 to 600,000 ms. Default: 5,000. */
  readonly timeoutMs?: number | undefined;
  /** Called after each step. */
  readonly onProgress?: ((progress: RotationProgress) => void) | undefined;
}

/** Passed to `onProgress` during `rotateKeys`. */
export interface RotationProgress {
  /** The step that just finished: `prepare`, `install`, `use` or `remove`, in that order. */
  readonly step: (typeof ROTATION_STEPS)[number];
  /** Number of members that have confirmed the step. */
  readonly members: number;
}

/** Result of `rotateKeys`. */
export interface RotatedKeys {
  /** Fingerprint of the new secret. */
  readonly fingerprint: string;
  /** Number of members that now have only the new secret. */
  readonly members: number;
  /** Members that hold the new secret only in memory. Update their config before they restart. */
  readonly unsaved: readonly string[];
  /** Members that had failed, or left during the rotation. They need the new secret to rejoin. */
  readonly excluded: readonly string[];
}
