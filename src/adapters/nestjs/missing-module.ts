/** Warns if an application starts with jobs or singletons, but without `HearsayModule`. */
import type { OnApplicationBootstrap } from '@nestjs/common';
import { isTestProcess } from '../../live/reload-warning.ts';

/** Call it when NestJS creates the providers of the module, which is before all hooks. */
export function noteModule(): void {
  isSettled = true;
}

/** Adds a hook to the class, because without the module NestJS calls no other code of ours. */
export function expectModule(prototype: Partial<OnApplicationBootstrap>, label: string): void {
  if (isTestProcess()) return;
  // oxlint-disable-next-line typescript/unbound-method -- It is called with its instance.
  const original = prototype.onApplicationBootstrap;
  function hook(this: object, ...given: []): unknown {
    if (!isSettled)
      process.emitWarning(`${label} of ${this.constructor.name} ${TEXT}`, 'HearsayWarning');
    isSettled = true;
    return original?.apply(this, given);
  }
  // Metadata of other decorators is inherited along the chain of prototypes.
  if (original !== undefined) Object.setPrototypeOf(hook, original);
  const method = { value: hook, writable: true, configurable: true };
  Object.defineProperty(prototype, 'onApplicationBootstrap', method);
}

/** True if this process has the module, or has warned. */
let isSettled = false;
const TEXT = 'will never run: add `HearsayModule.forRoot()` to the imports of the root module';
