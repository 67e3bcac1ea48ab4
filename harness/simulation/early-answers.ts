import { describeThrown } from '#harness/simulation/failure-from';
import type { NodeCall } from '#harness/simulation/node-call';
import { stackFramesIn } from '#harness/trace/stack-frame';

/** A request that was answered while a write that it had started was still in progress: an `await` is missing. */
export interface EarlyAnswer {
  /** The description of the request, or the name of a function that a test has called: `put "a"="1"`. */
  readonly request: string;
  /** Whether a test has called a function directly, without a client. */
  readonly isFunction?: boolean;
  /** The stack of the write, as V8 prints it. */
  readonly stack: string;
}

type Request = Pick<NodeCall, 'name' | 'method'> & Pick<EarlyAnswer, 'isFunction'>;

interface WriteInProgress {
  readonly request: Request;
  readonly site: Error;
}

/**
 * Detects requests that are answered before their write completes. It works only in runs that keep their events, and
 * considers only writes that certainly belong to one request.
 */
export class EarlyAnswers {
  /** The requests in progress, by store. */
  private readonly requests = new Map<string, Set<Request>>();
  private readonly writes = new Set<WriteInProgress>();
  private last: WriteInProgress | undefined;

  /**
   * Records that a store starts to handle a request. Call the returned function when the request ends, with whether it
   * was answered.
   */
  handle(store: string, request: Request): (answered: boolean) => void {
    const handled = this.requests.get(store) ?? new Set();
    this.requests.set(store, handled.add(request));
    return (answered) => {
      handled.delete(request);
      const write = [...this.writes].find((each) => each.request === request);
      if (answered && write !== undefined && isMadeBy(request, write.site)) this.last = write;
    };
  }

  /** Records that a store starts a write. Call the returned function when the write is complete. */
  write(store: string): () => void {
    const [request, ...others] = this.requests.get(store) ?? [];
    if (request === undefined || others.length > 0) return () => undefined;
    const write = { request, site: new Error() };
    this.writes.add(write);
    return () => this.writes.delete(write);
  }

  /** The last early answer of the run, if there was one. */
  found(): EarlyAnswer | undefined {
    if (this.last === undefined) return undefined;
    const { request, site } = this.last;
    return { request: request.name, isFunction: request.isFunction, stack: describeThrown(site) };
  }
}

/**
 * Whether the request's handler started the write. A store may also write in the background while it handles a request.
 */
function isMadeBy({ method }: Request, site: Error): boolean {
  return stackFramesIn(describeThrown(site)).some(({ name }) => name.split(/\W+/).includes(method));
}
