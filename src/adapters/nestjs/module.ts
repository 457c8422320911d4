/** The module that gives an application of NestJS its node. */
import { Logger } from '@nestjs/common';
import type { DynamicModule, FactoryProvider, ModuleMetadata } from '@nestjs/common';
import { LazyModuleLoader, ModulesContainer } from '@nestjs/core';
import { Cluster } from '../../cluster/cluster.ts';
import type { DiscoveryOptions } from '../../cluster/options/join-cluster-options.ts';
import { badArgument, checkFunction, checkOptionNames, isObject } from '../../core/arguments.ts';
import type { TextLogger } from '../../core/logger.ts';
import { joinCluster } from '../../live/join-cluster.ts';
import { ClusterHealthIndicator } from './health-indicator.ts';
import { Lifecycle, type LifecycleOptions } from './lifecycle.ts';
import { noteModule } from './missing-module.ts';

/** Options for {@link HearsayModule.forRootAsync}. */
export interface HearsayModuleAsyncOptions {
  /** Modules that export the providers listed in `inject`. */
  readonly imports?: ModuleMetadata['imports'];
  /** Providers to pass to `useFactory`. */
  readonly inject?: FactoryProvider['inject'];
  /** Receives the providers listed in `inject`, and returns the options for `joinCluster`. */
  readonly useFactory: FactoryProvider<DiscoveryOptions>['useFactory'];
}

/** Provides `Cluster` and `ClusterHealthIndicator` to all modules, and runs jobs and singletons. */
// oxlint-disable-next-line typescript/no-extraneous-class -- NestJS knows a module by its class.
export class HearsayModule {
  /** Joins the cluster when the application starts. Takes the same options as `joinCluster`. */
  static forRoot(options: DiscoveryOptions = {}): DynamicModule {
    return HearsayModule.forRootAsync({ useFactory: () => options });
  }

  /**
   * Like `forRoot`, with options that come from other providers, such as `ConfigService`.
   *
   * @throws UsageError BAD_OPTION
   */
  static forRootAsync(options: HearsayModuleAsyncOptions): DynamicModule {
    checkOptionNames('HearsayModule.forRootAsync', options, ['imports', 'inject', 'useFactory']);
    const { imports = [], inject = [], useFactory } = options;
    checkFunction('HearsayModule.forRootAsync: useFactory', useFactory);
    const providers: FactoryProvider[] = [
      {
        provide: OPTIONS,
        inject: [ModulesContainer, ...inject],
        useFactory: async (modules: ModulesContainer, ...injected: unknown[]) => {
          noteModule();
          placeOutermost(modules);
          return withLogger(await useFactory(...injected));
        },
      },
      { provide: Cluster, inject: [OPTIONS], useFactory: joinCluster },
      {
        provide: Lifecycle,
        inject: [Cluster, ModulesContainer, LazyModuleLoader, OPTIONS],
        useFactory: (...parts: ConstructorParameters<typeof Lifecycle>) => new Lifecycle(...parts),
      },
      {
        provide: ClusterHealthIndicator,
        inject: [Cluster],
        useFactory: (cluster: Cluster) => new ClusterHealthIndicator(cluster),
      },
    ];
    const exports = [Cluster, ClusterHealthIndicator, Lifecycle];
    const last = { module: HearsayLeaveModule, providers: [LAST_HOOK] };
    const all = [...imports, last];
    return { module: HearsayModule, global: true, imports: all, providers, exports };
  }
}

/** Has the last hook of a shutdown. */
// oxlint-disable-next-line typescript/no-extraneous-class -- NestJS knows a module by its class.
class HearsayLeaveModule {}

const LAST_HOOK: FactoryProvider = {
  provide: Symbol('last hook of HearsayModule'),
  inject: [Lifecycle],
  useFactory: (lifecycle: Lifecycle) => ({ onApplicationShutdown: async () => lifecycle.leave() }),
};

/**
 * Makes the hooks of this module the last at the start, and the first at the end. Those of a global
 * module have the opposite order, so jobs would run while their database is not connected.
 */
function placeOutermost(modules: ModulesContainer): void {
  const own = [...modules.values()].filter(({ metatype }) => metatype === HearsayModule);
  const advice = 'it is imported more than once: keep only the import in the root module';
  if (own.length > 1) throw badArgument('HearsayModule', advice);
  for (const each of own) setHookRank(each, -1);
  for (const each of modules.values())
    if (each.metatype === HearsayLeaveModule) setHookRank(each, Infinity);
}

/** A module with a higher rank starts earlier and ends later. */
function setHookRank(module: { distance: number }, rank: number): void {
  module.distance = rank;
  // NestJS 12.9 sorts by this first, and overwrites it for global modules just before it sorts.
  Object.defineProperty(module, 'hooksPriority', { get: () => rank, set() {}, configurable: true });
}

function withLogger(options: DiscoveryOptions): DiscoveryOptions & LifecycleOptions {
  if (!isObject(options)) throw badArgument('HearsayModule', 'pass the options as an object');
  return { ...options, logger: options.logger ?? nestLogger() };
}

function nestLogger(): TextLogger {
  const logger = new Logger('Hearsay');
  return {
    debug() {}, // NestJS prints all levels by default.
    info: (text) => logger.log(text),
    warn: (text) => logger.warn(text),
    error: (text) => logger.error(text),
  };
}

const OPTIONS = Symbol('options of HearsayModule');
