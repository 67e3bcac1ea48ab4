import type { CallResult, StoreConnection } from '#cluster/client/store-connection';
import type { StoreMethods } from '#cluster/services/store-methods';
import type { Simulation } from '#harness/simulation/simulation';
import type { MemTree } from '#kit/engines/mem-tree';

/** A request of a client, with its answer if one came. Times in virtual microseconds. */
export interface LoggedRequest<Method extends keyof StoreMethods = keyof StoreMethods> {
  readonly method: Method;
  readonly storeId: number;
  readonly request: StoreMethods[Method]['request'];
  readonly sentAt: number;
  answered?: { readonly at: number; readonly response: StoreMethods[Method]['response'] };
}

/** The data of a store when it opened a reader for a request. */
interface OpenedReader {
  readonly at: number;
  readonly storeId: number;
  readonly data: MemTree;
}

/**
 * Logs the requests of all clients, and the data that the stores had when they handled them. The log is used to explain
 * violations of snapshot isolation. It is filled only if the run keeps its events, which is the case when a failing run
 * is repeated for its report.
 */
export class RequestLog {
  private readonly requests: LoggedRequest[] = [];
  private readonly readers: OpenedReader[] = [];

  constructor(private readonly simulation: Simulation) {}

  /** The callback for `StoreGroupOptions.onReader`; `undefined` if logging is off. */
  get onReader(): ((storeId: number, data: MemTree) => void) | undefined {
    if (!this.simulation.trace.keepsEvents) return undefined;
    return (storeId, data) => this.readers.push({ at: this.simulation.now, storeId, data });
  }

  /**
   * Wraps a connection so that its requests are logged. The wrapper adds no `await`, so the order of events stays the
   * same.
   */
  observed(connection: StoreConnection): StoreConnection {
    if (!this.simulation.trace.keepsEvents) return connection;
    return {
      call: (storeId, method, request, timeoutMs) => {
        const logged: LoggedRequest = { method, storeId, request, sentAt: this.simulation.now };
        this.requests.push(logged);
        const result = connection.call(storeId, method, request, timeoutMs);
        result.then((end) => this.noteAnswer(logged, end)).catch(() => undefined);
        return result;
      },
    };
  }

  private noteAnswer(logged: LoggedRequest, end: CallResult<unknown>): void {
    if (end.kind === 'answered') logged.answered = { at: this.simulation.now, response: end.response as never };
  }

  /** The logged requests of one method, in the order of sending. */
  of<Method extends keyof StoreMethods>(method: Method): readonly LoggedRequest<Method>[] {
    return this.requests.filter((each) => each.method === method) as unknown as LoggedRequest<Method>[];
  }

  /**
   * Returns the store's data at each moment at which it opened a reader while it handled the request. Some of these
   * readers may belong to concurrent requests.
   */
  dataSeenBy({ storeId, sentAt, answered }: LoggedRequest): readonly MemTree[] {
    const isDuring = (at: number): boolean => at >= sentAt && answered !== undefined && at <= answered.at;
    return this.readers.filter((reader) => reader.storeId === storeId && isDuring(reader.at)).map(({ data }) => data);
  }
}
