// What a solution must not use, declared so that every editor shows the replacement. The grader does not rely on this
// file: `harness/workers/loader/globals.ts` refuses the same names.

/** A value of this type fits nowhere, so the compiler prints `Instead` in its error. */
interface Forbidden<Instead extends string> {
  readonly instead: Instead;
}

type InsteadOfClock = 'use runtime.now() if your code gets a runtime, or else a counter';
type InsteadOfRandom = 'use runtime.random(bound) if your code gets a runtime, or else a fixed rule';
type InsteadOfTimer = 'use runtime.setTimer or runtime.sleep if your code gets a runtime, or else act in a later call';

declare const performance: Forbidden<InsteadOfClock>;
declare const crypto: Forbidden<InsteadOfRandom>;
declare const setTimeout: Forbidden<InsteadOfTimer>;
declare const setInterval: Forbidden<InsteadOfTimer>;
declare const setImmediate: Forbidden<InsteadOfTimer>;
declare const clearTimeout: Forbidden<InsteadOfTimer>;
declare const clearInterval: Forbidden<InsteadOfTimer>;
declare const clearImmediate: Forbidden<InsteadOfTimer>;
declare const AbortSignal: Forbidden<'use the signal of an AbortController'>;
declare const EventTarget: Forbidden<'use the EventEmitter of node:events'>;
declare const global: Forbidden<'use globalThis'>;

interface SolutionProcess {
  readonly hrtime: Forbidden<InsteadOfClock>;
  readonly nextTick: Forbidden<'use queueMicrotask or a promise'>;
  readonly stdout: Forbidden<'use console.log'>;
  readonly stderr: Forbidden<'use console.error'>;
  readonly exit: Forbidden<'throw an error'>;
}

// TypeScript's own library declares the following names, and a declaration cannot be removed. But the compiler prefers
// a later overload, so editors strike the call through, and its result is an error wherever a type is expected.

interface DateConstructor {
  /** @deprecated Not available to a solution: use runtime.now() if your code gets a runtime, or else a counter. */
  (): Forbidden<InsteadOfClock>;
  /** @deprecated Not available to a solution: use runtime.now() if your code gets a runtime, or else a counter. */
  new (): Forbidden<InsteadOfClock>;
  /** @deprecated Not available to a solution: use runtime.now() if your code gets a runtime, or else a counter. */
  now(): Forbidden<InsteadOfClock>;
}

interface Math {
  /** @deprecated Not available: use runtime.random(bound) if your code gets a runtime, or else a fixed rule. */
  random(): Forbidden<InsteadOfRandom>;
}

interface ProxyConstructor {
  /** @deprecated Not available to a solution: write an object with methods. */
  new (...values: unknown[]): Forbidden<'write an object with methods'>;
  /** @deprecated Not available to a solution: write an object with methods. */
  revocable(...values: unknown[]): Forbidden<'write an object with methods'>;
}

interface WeakRefConstructor {
  /** @deprecated Not available to a solution: close or delete what is no longer needed. */
  new (...values: unknown[]): Forbidden<'close or delete what is no longer needed'>;
}

interface FinalizationRegistryConstructor {
  /** @deprecated Not available to a solution: close or delete what is no longer needed. */
  new (...values: unknown[]): Forbidden<'close or delete what is no longer needed'>;
}

interface SharedArrayBufferConstructor {
  /** @deprecated Not available to a solution: use ArrayBuffer. */
  new (...values: unknown[]): Forbidden<'use ArrayBuffer'>;
}

interface Float16ArrayConstructor {
  /** @deprecated Not available to a solution: use Float32Array. */
  new (...values: unknown[]): Forbidden<'use Float32Array'>;
}

interface FunctionConstructor {
  /** @deprecated Not available to a solution: write the code in a file of the part. */
  (...values: unknown[]): Forbidden<'write the code in a file of the part'>;
  /** @deprecated Not available to a solution: write the code in a file of the part. */
  new (...values: unknown[]): Forbidden<'write the code in a file of the part'>;
}

declare namespace Intl {
  interface DateTimeFormatConstructor {
    /** @deprecated Not available to a solution: use runtime.now() if your code gets a runtime, or else a counter. */
    new (...values: unknown[]): Forbidden<InsteadOfClock>;
  }

  interface NumberFormatConstructor {
    /** @deprecated Not available to a solution: use toFixed. */
    new (...values: unknown[]): Forbidden<'use toFixed'>;
  }
}

// Without this declaration, the compiler would advise installing Node's types.
declare module 'node:*' {
  const module: Forbidden<'import only node:assert, node:buffer, node:events, node:process or node:util'>;
  export = module;
}

// Without this declaration, the compiler would advise the option `resolveJsonModule`.
declare module '*.json' {
  const module: Forbidden<'export the data from a .ts file'>;
  export = module;
}
