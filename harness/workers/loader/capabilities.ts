import type { CodeWatcher } from '#harness/simulation/code-source';
import { makeConsole } from '#harness/workers/loader/console';
import { ForbiddenCall } from '#harness/workers/loader/forbidden-call';
import {
  ALLOWED_GLOBALS,
  USE_RUNTIME_NOW,
  USE_RUNTIME_RANDOM,
  forbiddenMessage,
  globalNames,
} from '#harness/workers/loader/globals';

/**
 * The globals, such as `Date` and `console`, that are created separately for each instance of a solution's modules,
 * keyed by name. They are passed as parameters to the function that wraps each module. All other allowed globals are
 * the shared, frozen JavaScript built-ins.
 */
export type Capabilities = Readonly<Record<string, unknown>>;

/**
 * @param watcher is also called for a refused call, because the solution may catch the error
 * @param more other global names that this solution may use
 */
export function makeCapabilities(watcher: CodeWatcher, more: Capabilities = {}): Capabilities {
  const refuse = (what: string, instead?: string): never => {
    const message = forbiddenMessage(what, instead);
    watcher.forbidden(message);
    throw new ForbiddenCall(message);
  };
  const made = {
    ...more,
    Date: seededDate(refuse),
    Math: seededMath(refuse),
    console: makeConsole(watcher),
    ...commonCapabilities(),
  };
  return { ...made, globalThis: makeGlobalThis(made, refuse) };
}

/** The capabilities that need no watcher. A module that all stores share has only these. */
export function commonCapabilities(): Capabilities {
  return {
    // Expose `Error.prototype.constructor`, which after `lockdown` is not the same function as the global `Error`. With
    // the global `Error`, a solution could change how all stacks are printed.
    Error: Error.prototype.constructor,
    queueMicrotask: Object.freeze((callback: () => void): void => queueMicrotask(callback)),
    structuredClone: Object.freeze((value: unknown): unknown => structuredClone(value)),
  };
}

type Refuse = (what: string, instead?: string) => never;

/**
 * Creates the solution's `globalThis`. It has no prototype, so only the listed names are reachable; any other global
 * name throws.
 */
function makeGlobalThis(made: Readonly<Record<string, unknown>>, refuse: Refuse): object {
  const whole = Object.create(null) as object;
  for (const name of globalNames()) {
    const allowed = ALLOWED_GLOBALS.has(name);
    const value = made[name] ?? (allowed ? (globalThis as Record<string, unknown>)[name] : undefined);
    if (value !== undefined || allowed) Object.defineProperty(whole, name, { value, enumerable: false });
    else if (name !== 'globalThis') Object.defineProperty(whole, name, { get: () => refuse(name), enumerable: false });
  }
  Object.defineProperty(whole, 'globalThis', { value: whole });
  return Object.freeze(whole);
}

/** The solution's `Date`. Deterministic uses such as `new Date(0)` work, but reading the clock is refused. */
function seededDate(refuse: Refuse): unknown {
  // The constructor that `Date` instances refer to. After `lockdown`, it is not the same function as the global `Date`.
  const shared = Date.prototype.constructor as DateConstructor;
  const now = Object.freeze((): never => refuse('Date.now()', USE_RUNTIME_NOW));
  return Object.freeze(
    new Proxy(function Date() {}, {
      apply: () => refuse('Date()', USE_RUNTIME_NOW),
      construct: (_, values: unknown[]) =>
        values.length === 0 ? refuse('new Date()', USE_RUNTIME_NOW) : (Reflect.construct(shared, values) as object),
      get: (_, name) => (name === 'now' ? now : (Reflect.get(shared, name) as unknown)),
    }),
  );
}

function seededMath(refuse: Refuse): unknown {
  const descriptors = Object.getOwnPropertyDescriptors(Math);
  const random = { value: Object.freeze(() => refuse('Math.random()', USE_RUNTIME_RANDOM)), enumerable: false };
  return Object.freeze(Object.defineProperties({}, { ...descriptors, random }));
}
