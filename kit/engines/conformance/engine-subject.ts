import type { Engine } from '#kit/engine';

/** An implementation of `Engine` under test in the conformance suite. */
export interface EngineSubject<E extends Engine = Engine> {
  /** A new engine on an empty disk, not opened yet. */
  make(): Promise<E>;

  /** A new, unopened engine on the disk of the closed `engine`. Omit it for an engine without persistence. */
  reopen?(engine: E): Promise<E>;

  /**
   * A new, unopened engine on the data that survives if `engine` crashes now. `engine` may have calls in flight, and is
   * not used again. Omit it for an engine without persistence.
   */
  crash?(engine: E): Promise<E>;

  openHandles?(engine: E): { readonly snapshots: number; readonly iterators: number };

  /** Runs the body of a test to completion, for example inside a simulated world. Default: just calls it. */
  run?(body: () => Promise<void>): Promise<void>;
}

/** A subject, and the runner of its tests. */
export interface SuiteSubject<E extends Engine = Engine> extends EngineSubject<E> {
  /** Defines a test, for example in the grader. Default: jest's `test`. */
  define?(title: string, body: () => Promise<void>): void;
}
