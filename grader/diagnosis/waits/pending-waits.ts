/** Records for what the solution waits in a repeated run. It does not change the order in which any code runs. */
import type { Place } from '#harness/report/story/clue';
import type { CodeWatcher, Moment } from '#harness/simulation/code-source';
import type { CodePlace } from '#harness/workers/loader/code-place';

import type { WaitHooks } from './instrument-waits';

/** A line of the solution, and the moment at which it ran. */
export interface Site {
  readonly place: () => Place;
  readonly moment: Moment;
}

/** A promise that the solution has created with `new Promise` or `Promise.withResolvers`. */
export interface OwnPromise extends Site {
  /** See `WaitHooks.promiseClass`. */
  readonly keepsResolvers: boolean;
}

/** An `await` whose promise is pending. */
export interface PendingAwait extends Site {
  readonly promise: Promise<unknown>;
  /** Whether the operand has called a function of the solution that has waited, too. */
  readonly isOuter: boolean;
  readonly given: GivenWait | undefined;
}

/** A wait inside given code. */
export interface GivenWait {
  /** Completes "waits for": `the latch of the key "a"`. */
  readonly describe: () => string;
  isPending: boolean;
}

type Settle = (value: unknown) => void;

interface Resolvers {
  readonly promise: Promise<unknown>;
  readonly resolve: Settle;
  readonly reject: Settle;
}

/** The waits of one run. Both collections have the oldest first. */
export class PendingWaits {
  readonly awaits = new Set<PendingAwait>();
  /** The promises for which neither `resolve` nor `reject` has been called. */
  readonly unresolved = new Map<Promise<unknown>, OwnPromise>();
  /** Counts the awaits and the waits of given code. */
  private begun = 0;
  private lastGiven: { readonly number: number; readonly wait: GivenWait } | undefined;

  /** Creates the hooks for one instance of a module. */
  hooks(watcher: CodeWatcher, placeAt: (place: CodePlace) => Place): WaitHooks {
    const siteAt = (line: number, column: number): Site => ({
      place: () => placeAt({ line, column }),
      moment: watcher.moment!(),
    });
    return Object.freeze<WaitHooks>({
      begin: () => this.begun,
      awaited: (begun, operand, line, column) => {
        if (operand instanceof Promise) this.addAwait(operand, begun, siteAt(line, column));
        return operand;
      },
      promiseClass: (original, keepsResolvers, line, column) =>
        original === Promise ? this.promiseClass({ ...siteAt(line, column), keepsResolvers }) : original,
    });
  }

  /** Says that given code has begun to wait. The solution's `await` whose operand has caused this gets the wait. */
  addGiven(promise: Promise<unknown>, describe: () => string): void {
    const wait = { describe, isPending: true };
    this.lastGiven = { number: ++this.begun, wait };
    whenSettled(promise, () => (wait.isPending = false));
  }

  private addAwait(promise: Promise<unknown>, begunBefore: number, site: Site): void {
    const hasInner = this.begun > begunBefore;
    const given = hasInner && this.lastGiven?.number === this.begun ? this.lastGiven.wait : undefined;
    const wait = { ...site, promise, isOuter: hasInner && given === undefined, given };
    this.begun++;
    this.awaits.add(wait);
    whenSettled(promise, () => this.awaits.delete(wait));
  }

  /** Watches the calls of the resolvers. A reaction of the promise would hide that nothing handles its rejection. */
  private promiseClass(own: OwnPromise): unknown {
    const withResolvers = (): Resolvers => {
      let resolvers!: readonly [Settle, Settle];
      const promise = new Promise<unknown>((...both) => (resolvers = both));
      this.unresolved.set(promise, own);
      const watched =
        (settle: Settle): Settle =>
        (value) => {
          this.unresolved.delete(promise);
          settle(value);
        };
      return { promise, resolve: watched(resolvers[0]), reject: watched(resolvers[1]) };
    };
    function construct(executor: (resolve: Settle, reject: Settle) => void): Promise<unknown> {
      if (typeof executor !== 'function') return new Promise(executor);
      const { promise, resolve, reject } = withResolvers();
      try {
        executor(resolve, reject);
      } catch (error) {
        reject(error);
      }
      return promise;
    }
    return Object.assign(construct, { withResolvers });
  }
}

/** Only for a promise that is awaited anyway, because this counts as a handler of its rejection. */
function whenSettled(promise: Promise<unknown>, run: () => void): void {
  promise.then(run, run);
}
