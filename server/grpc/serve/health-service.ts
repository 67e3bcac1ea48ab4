import { type handleServerStreamingCall, type handleUnaryCall, type Server, status } from '@grpc/grpc-js';
import {
  type HealthCheckRequest,
  HealthCheckResponse,
  HealthCheckResponse_ServingStatus as Status,
  HealthService,
} from '#cluster/services/gen/health';

/** The standard gRPC health service, for monitoring and load balancers. It reports SERVING until the server stops. */
export class ServerHealth {
  private isServing = true;
  /** For each open `Watch` call, a function that sends the final status and ends the call. */
  private readonly watching = new Set<() => void>();

  /** @param services the full names of the server's services */
  constructor(private readonly services: readonly string[]) {}

  addTo(server: Server): void {
    const check: handleUnaryCall<HealthCheckRequest, HealthCheckResponse> = ({ request }, callback) => {
      const current = this.statusOf(request);
      if (current === undefined)
        callback({ code: status.NOT_FOUND, details: `this server has no service ${request.service}` });
      else callback(null, HealthCheckResponse.create({ status: current }));
    };
    const watch: handleServerStreamingCall<HealthCheckRequest, HealthCheckResponse> = (call) => {
      const tell = (): void =>
        void call.write(HealthCheckResponse.create({ status: this.statusOf(call.request) ?? Status.SERVICE_UNKNOWN }));
      tell();
      const stopped = (): void => {
        tell();
        call.end();
      };
      this.watching.add(stopped);
      call.on('cancelled', () => this.watching.delete(stopped));
    };
    server.addService(HealthService, { check, watch });
  }

  /** Reports NOT_SERVING from now on, and ends all `Watch` calls. */
  stop(): void {
    this.isServing = false;
    for (const tell of this.watching) tell();
    this.watching.clear();
  }

  private statusOf({ service }: HealthCheckRequest): Status | undefined {
    if (service !== '' && !this.services.includes(service)) return undefined;
    return this.isServing ? Status.SERVING : Status.NOT_SERVING;
  }
}
