/** `node:events` and `AbortController` for a solution. */
import type HostEmitter from 'node:events';

import { allowOverrides } from '#harness/workers/deep-freeze';

// The package has the API of Node's module, and also runs in a browser.
// eslint-disable-next-line @typescript-eslint/no-require-imports
const library = require('events/events.js') as typeof HostEmitter;

/**
 * Creates a class with the methods of the package's `EventEmitter`. That class itself cannot be shared, because it has
 * a setting for the whole process, and defaults on its prototype that an instance could not override once frozen.
 */
export function makeEvents(): object {
  class EventEmitter {
    /** No limit, because the warning about too many listeners would go to the console of the host. */
    readonly _maxListeners = 0;

    setMaxListeners(): this {
      return this;
    }
  }
  for (const [name, value] of Object.entries(library.prototype))
    if (typeof value === 'function' && !(name in EventEmitter.prototype))
      Object.defineProperty(EventEmitter.prototype, name, { value, configurable: true });
  allowOverrides(EventEmitter.prototype);
  return Object.assign(EventEmitter, { EventEmitter, once: library.once });
}

type Listener = (event: object) => void;

/** The host's class cannot be used, because its events have the time of the real clock. */
export class AbortController {
  readonly #listeners = new Set<Listener>();

  readonly signal = {
    aborted: false,
    reason: undefined as unknown,
    onabort: null as Listener | null,
    addEventListener: (_type: 'abort', listener: Listener): void => void this.#listeners.add(listener),
    removeEventListener: (_type: 'abort', listener: Listener): void => void this.#listeners.delete(listener),
    throwIfAborted(): void {
      if (this.aborted) throw this.reason;
    },
  };

  abort(reason: unknown = Object.assign(new Error('This operation was aborted'), { name: 'AbortError' })): void {
    if (this.signal.aborted) return;
    Object.assign(this.signal, { aborted: true, reason });
    for (const listener of [this.signal.onabort, ...this.#listeners])
      listener?.({ type: 'abort', target: this.signal });
  }
}
allowOverrides(AbortController.prototype);
