/**
 * The exit codes of the command line. Only the commands use them. Lower layers return data or throw errors instead.
 */
export const EXIT = {
  /** The solution earned all points, or the command succeeded. */
  pass: 0,
  /** `grade` and `soak`: points were lost. */
  pointsLost: 1,
  /** The other commands: a check found a problem, or the request failed. */
  failed: 1,
  /** Wrong usage of the command line. The message lists the valid values. */
  usage: 2,
  /**
   * An internal error of TypeKV. Also used if the output or a result file could not be written; the other results are
   * still written.
   */
  internalError: 3,
  /** Ctrl-C. */
  interrupted: 130,
  /** The reader of the output has left before its end. Shells report the same code for a program that SIGPIPE ends. */
  closedPipe: 141,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];
