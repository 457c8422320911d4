/** Fails the start of an application that has jobs or singletons, but no `HearsayModule`. */
import type { OnApplicationBootstrap } from '@nestjs/common';
import { badArgument } from '../../core/arguments.ts';
import { isTestProcess } from '../../live/reload-warning.ts';

/** Call it when NestJS creates the providers of the module, which is before all hooks. */
export function noteModule(): void {
  hasModule = true;
}

/** Adds a hook to the class, because without the module NestJS calls no other code of ours. */
export function expectModule(prototype: Partial<OnApplicationBootstrap>, label: string): void {
  if (isTestProcess()) return;
  // oxlint-disable-next-line typescript/unbound-method -- It is called with its instance.
  const original = prototype.onApplicationBootstrap;
  function hook(this: object, ...given: []): unknown {
    if (!hasModule) throw badArgument(`${label} of ${this.constructor.name}`, TEXT);
    return original?.apply(this, given);
  }
  // Metadata of other decorators is inherited along the chain of prototypes.
  if (original !== undefined) Object.setPrototypeOf(hook, original);
  const method = { value: hook, writable: true, configurable: true };
  Object.defineProperty(prototype, 'onApplicationBootstrap', method);
}

let hasModule = false;
const TEXT = 'it would never run: add `HearsayModule.forRoot()` to the imports of the root module';
