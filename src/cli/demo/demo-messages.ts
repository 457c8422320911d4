/** What the demo and the application in its processes tell each other. */
import type { Tags } from '../../membership/members/member-info.ts';

export interface ApplicationOptions {
  readonly name: string;
  readonly bind: string;
  readonly tags: Tags;
  /** True if it has the cache, offers the service and competes for the lock. */
  readonly serves: boolean;
  readonly socket: string;
  /** Folder in which the processes find each other. */
  readonly folder: string;
}

export type ApplicationCommand =
  | 'watch'
  | 'write'
  | 'publish'
  | 'clear'
  | 'read'
  | 'break'
  | 'lock';

/** What one process knows. It reports each field when that changes. */
export interface ApplicationFacts {
  readonly hasValue?: boolean;
  /** True once it has cleared the cache, so it's in touch with the other caches. */
  readonly hasCleared?: boolean;
  /** True if it has got the cached value. */
  readonly hasRead?: boolean;
  /** True if the cache has called the loader of this process. */
  readonly hasLoaded?: boolean;
  readonly holdsLock?: boolean;
  /** Members whose instance of the service it lists. */
  readonly healthy?: readonly string[];
}

export const KEY = 'release';
export const VALUE = 'v2';
export const SERVICE = 'search';
export const LOCK = 'importer';
