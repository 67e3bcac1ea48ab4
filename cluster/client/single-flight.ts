/** Lets concurrent callers share one call per key. A result is not kept: the next caller after it calls again. */
export class SingleFlight<Key, Result> {
  private readonly inFlight = new Map<Key, Promise<Result>>();

  /** Returns the result of the call in flight for `key`. If there is none, it calls `start`. */
  run(key: Key, start: () => Promise<Result>): Promise<Result> {
    let call = this.inFlight.get(key);
    if (call === undefined) {
      call = start().finally(() => this.inFlight.delete(key));
      this.inFlight.set(key, call);
    }
    return call;
  }
}
