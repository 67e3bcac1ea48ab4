import type { StackFrame } from '#harness/workers/pool/protocol';

/** The messages between a page and its workers. */
export type ToWorker<Task> =
  /** Provides the source files of the solution and the given code, by path. A task sees the latest contents. */
  | { readonly kind: 'files'; readonly files: Readonly<Record<string, string>> }
  | { readonly kind: 'task'; readonly task: Task }
  /**
   * Turns on loop instrumentation, which locates code that never yields but slows the code down. Send this message
   * before the first task.
   */
  | { readonly kind: 'watch loops' }
  /** Stop the running task as soon as possible. Its answer is not needed any more. */
  | { readonly kind: 'abandon' };

export type FromWorker<Result> =
  /** A heartbeat. Code that neither yields nor reaches another event sends one only after `watch loops`. */
  | { readonly kind: 'alive' }
  /** The stack of code that does not yield. Sent only after `watch loops`. */
  | { readonly kind: 'spinning'; readonly stack: readonly StackFrame[] }
  | { readonly kind: 'progress'; readonly progress: number }
  | { readonly kind: 'done'; readonly result: Result }
  /** The code of TypeKV itself failed, not the solution. */
  | { readonly kind: 'broken'; readonly message: string };
