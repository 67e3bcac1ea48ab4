// The library of solutions, and of a student's tests and scripts. `polyfills.js` supplies it on every engine.
/// <reference lib="es2025" />
/// <reference lib="esnext.array" />
/// <reference lib="esnext.collection" />
/// <reference lib="esnext.decorators" />
/// <reference lib="esnext.disposable" />
/// <reference lib="esnext.error" />
/// <reference lib="esnext.typedarrays" />

interface Object {
  /** Calls `close`, so that `using` works with readers, iterators and everything else that has this method. */
  [Symbol.dispose](): void;
}
