import { Server } from '@grpc/grpc-js';

import { addSchedulerService } from '../scheduler-service';
import { type RunningServer, runServer } from '../serve/run-server';

/** Serves these calls of the scheduler on a free port. */
export function serveScheduler(calls: object): Promise<RunningServer> {
  const grpc = new Server();
  addSchedulerService(grpc, calls as never);
  return runServer(grpc, '127.0.0.1:0', { graceMs: 100 });
}
