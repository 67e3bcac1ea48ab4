'use strict';
/**
 * Gives this engine the library that `library.d.ts` declares. Every host of a solution loads this file: a worker, a
 * browser, a real store, and a student's jest and ts-node.
 *
 * core-js adds what the engine lacks. Its modules are listed one by one, because its bundles also replace functions
 * such as `push` and `JSON.stringify` with much slower ones.
 */

require('core-js/configurator')({
  // A polyfill may await more or less often than the native function, which would change the order of a run's events.
  usePolyfill: ['Array.fromAsync', 'AsyncDisposableStack', 'Promise.try'],
  AsyncIteratorPrototype: Object.getPrototypeOf(Object.getPrototypeOf(async function* () {}.prototype)),
});

// ES2024
require('core-js/modules/es.array-buffer.detached');
require('core-js/modules/es.array-buffer.transfer');
require('core-js/modules/es.array-buffer.transfer-to-fixed-length');
require('core-js/modules/es.map.group-by');
require('core-js/modules/es.object.group-by');
require('core-js/modules/es.promise.with-resolvers');

// ES2025
require('core-js/modules/es.data-view.get-float16');
require('core-js/modules/es.data-view.set-float16');
require('core-js/modules/es.iterator.constructor');
require('core-js/modules/es.iterator.drop');
require('core-js/modules/es.iterator.every');
require('core-js/modules/es.iterator.filter');
require('core-js/modules/es.iterator.find');
require('core-js/modules/es.iterator.flat-map');
require('core-js/modules/es.iterator.for-each');
require('core-js/modules/es.iterator.from');
require('core-js/modules/es.iterator.map');
require('core-js/modules/es.iterator.reduce');
require('core-js/modules/es.iterator.some');
require('core-js/modules/es.iterator.take');
require('core-js/modules/es.iterator.to-array');
require('core-js/modules/es.math.f16round');
require('core-js/modules/es.promise.try');
require('core-js/modules/es.regexp.escape');
require('core-js/modules/es.set.difference.v2');
require('core-js/modules/es.set.intersection.v2');
require('core-js/modules/es.set.is-disjoint-from.v2');
require('core-js/modules/es.set.is-subset-of.v2');
require('core-js/modules/es.set.is-superset-of.v2');
require('core-js/modules/es.set.symmetric-difference.v2');
require('core-js/modules/es.set.union.v2');

// ES2026
require('core-js/modules/es.array.from-async');
require('core-js/modules/es.error.is-error');
require('core-js/modules/es.iterator.concat');
require('core-js/modules/es.map.get-or-insert');
require('core-js/modules/es.map.get-or-insert-computed');
require('core-js/modules/es.math.sum-precise');
require('core-js/modules/es.uint8-array.from-base64');
require('core-js/modules/es.uint8-array.from-hex');
require('core-js/modules/es.uint8-array.set-from-base64');
require('core-js/modules/es.uint8-array.set-from-hex');
require('core-js/modules/es.uint8-array.to-base64');
require('core-js/modules/es.uint8-array.to-hex');
require('core-js/modules/es.weak-map.get-or-insert');
require('core-js/modules/es.weak-map.get-or-insert-computed');

// `using` and decorators
require('core-js/modules/es.symbol.dispose');
require('core-js/modules/es.symbol.async-dispose');
require('core-js/modules/es.suppressed-error.constructor');
require('core-js/modules/es.disposable-stack.constructor');
require('core-js/modules/es.async-disposable-stack.constructor');
require('core-js/modules/es.iterator.dispose');
require('core-js/modules/es.async-iterator.async-dispose');
require('core-js/modules/esnext.symbol.metadata');
require('core-js/modules/esnext.function.metadata');

// `using` closes everything that has a method `close`. Solutions and instructors' tests implement the interfaces of
// readers and iterators too, so a new method in these interfaces would break them.
for (const dispose of [Symbol.dispose, Symbol.asyncDispose])
  Object.defineProperty(Object.prototype, dispose, {
    configurable: true,
    get() {
      const hasDisposer = dispose === Symbol.asyncDispose && this[Symbol.dispose] !== this.close;
      return hasDisposer ? undefined : this.close;
    },
    set(value) {
      Object.defineProperty(this, dispose, { value, writable: true, enumerable: true, configurable: true });
    },
  });

// The order of texts must not depend on the machine's locale. With one argument, it is the order that `ses` sets.
Object.assign(String.prototype, {
  /**
   * @this {string}
   * @param {string} other
   * @param {Intl.LocalesArgument} [locale]
   * @param {Intl.CollatorOptions} [options]
   */
  localeCompare(other, locale, options) {
    if ((locale ?? options) !== undefined) return new Intl.Collator(locale ?? 'en', options).compare(this, other);
    return Number(`${this}` > `${other}`) - Number(`${this}` < `${other}`);
  },
});
