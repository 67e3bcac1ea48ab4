/** The memory limit of a worker. */
export const MAX_MEMORY_MEGABYTES = 500;

/** CPU time of one task: a chunk of seeds of one test, or the search for a shrunk run. Seconds. */
export const CPU_SECONDS_PER_TASK = 300;
