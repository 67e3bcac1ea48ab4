/** BullMQ takes long to load, and only `--queue` needs it. So the two files that import it are loaded on demand. */
/* eslint-disable @typescript-eslint/no-require-imports -- the compiler hook does not see a dynamic `import()` */
import type * as QueueWorkerFile from './queue-worker';
import type * as SharedQueueFile from './shared-queue';

export const loadSharedQueue = (): typeof SharedQueueFile => require('./shared-queue') as typeof SharedQueueFile;
export const loadQueueWorker = (): typeof QueueWorkerFile => require('./queue-worker') as typeof QueueWorkerFile;
