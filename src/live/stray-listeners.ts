/** Warns of listeners that a module adds outside the function of `shareCluster` at each reload. */
import { getEventListeners } from 'node:events';
import { dirname } from 'node:path';

interface Added {
  /** Differs between two evaluations of a module. */
  readonly evaluation: string;
  /** Is never aborted. It has a listener while one of the subscriptions lasts. */
  readonly signal: AbortSignal;
}

export class StrayListeners {
  /** Number of replaced setups. A module can be evaluated again without a change of its text. */
  reloads = 0;
  readonly #added = new Map<string, Added>();
  readonly #warnOnce: (text: string) => void;

  constructor(warnOnce: (text: string) => void) {
    this.#warnOnce = warnOnce;
  }

  /** Returns the signal for a subscription that has none. Call it on the stack of the program. */
  follow(what: string): AbortSignal | undefined {
    const module = what === 'query' ? undefined : callingModule();
    if (module === undefined) return undefined;
    const file = fileOf(module);
    const [key, evaluation] = [`${what} ${file}`, `${this.reloads} ${module.getScriptHash()}`];
    const last = this.#added.get(key);
    if (last?.evaluation === evaluation) return last.signal;
    if (last !== undefined && getEventListeners(last.signal, 'abort').length > 0)
      this.#warnOnce(`${file} calls \`${what}\` again after a reload, ${TEXT}`);
    const { signal } = new AbortController();
    this.#added.set(key, { evaluation, signal });
    return signal;
  }
}

/** Returns the caller of this package, if that is the top level of a module and no request. */
function callingModule(): NodeJS.CallSite | undefined {
  const sites = callSites().filter((site) => !site.isAsync());
  if (sites[0] === undefined) return undefined;
  const ownFolder = dirname(fileOf(sites[0]));
  const [caller, below] = sites.filter((site) => !fileOf(site).startsWith(ownFolder));
  if (!MODULE_NAME.test(caller?.getFunctionName() ?? '')) return undefined;
  return below === undefined || LOADER.test(fileOf(below)) ? caller : undefined;
}

function callSites(): NodeJS.CallSite[] {
  const original: unknown = Reflect.get(Error, 'prepareStackTrace');
  Reflect.set(Error, 'prepareStackTrace', (_: Error, sites: unknown) => sites);
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = FRAMES_MAX;
  const sites: unknown = new Error().stack;
  Error.stackTraceLimit = stackTraceLimit;
  Reflect.set(Error, 'prepareStackTrace', original);
  // Another runtime may lack these methods of V8.
  return Array.isArray(sites) && sites[0]?.getScriptHash ? (sites as NodeJS.CallSite[]) : [];
}

/** Omits the query that a loader adds at a reload. Turbopack names the module there. */
function fileOf(site: NodeJS.CallSite): string {
  const [file = '', query] = (site.getScriptNameOrSourceURL() ?? '').split('?');
  return new URLSearchParams(query).get('id') ?? file;
}

/** This package's own frames can fill the default of 10. */
const FRAMES_MAX = 20;
const MODULE_NAME = /^(eval|module evaluation)?$/;
const LOADER = /^node:internal\/(modules|process)|module-runner|(turbopack|webpack).*runtime/;
const TEXT =
  'and the old listener is still active: move the call into the `shareCluster` ' +
  'callback, and restart';
