/** The async contexts of a real node. `core/async-scopes.ts` explains them. */
import { AsyncResource } from 'node:async_hooks';
import { asyncScopes, type Scope } from '../../core/async-scopes.ts';

const scopes = asyncScopes(AsyncResource, 'deno' in process.versions);

export const detach: Scope = scopes.detach;
export const keepContext: () => Scope = scopes.keepContext;
