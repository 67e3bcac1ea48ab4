/** The memory limit of a worker. */
export const MAX_MEMORY_MEGABYTES = 500;

/** The CPU time limit of one task, in seconds. A task runs a chunk of seeds of one test, or shrinks a failing run. */
export const CPU_SECONDS_PER_TASK = 300;
