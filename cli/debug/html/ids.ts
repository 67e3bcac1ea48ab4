/** The id of the element with the program of the worker, as JSON text. */
export const WORKER_ID = 'worker-program';
/** The id of the element with the run, as JSON. */
export const START_ID = 'debugged-run';
