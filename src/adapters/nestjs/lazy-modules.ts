/** Reports the modules that load after the start, because NestJS calls none of their hooks. */
import { ModuleRef, type LazyModuleLoader, type ModulesContainer } from '@nestjs/core';
import type { NestModule } from './decorators.ts';

/**
 * Calls `onLoad` with each lazily loaded module and all that it imports. If that throws, the load
 * fails. Other modules of the container may belong to a concurrent load, and lack their instances.
 */
export function followLazyLoads(
  loader: LazyModuleLoader,
  container: ModulesContainer,
  onLoad: (modules: Iterable<NestModule>) => void,
): void {
  const load = loader.load.bind(loader);
  loader.load = async (...given) => {
    const ref = await load(...given);
    const loaded = new Set(
      container.values().filter((module) => module.getProviderByKey(ModuleRef)?.instance === ref),
    );
    for (const { imports } of loaded) for (const imported of imports) loaded.add(imported);
    onLoad(loaded);
    return ref;
  };
}
