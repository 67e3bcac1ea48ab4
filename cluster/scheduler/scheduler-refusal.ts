import { type RequestHeader, type ResponseHeader, SchedulerErrorType } from '#kit/wire/scheduler';

/** A request that the scheduler refuses. It becomes the error in the header of the response. Nothing has changed. */
export class SchedulerRefusal extends Error {
  override readonly name = 'SchedulerRefusal';

  constructor(
    readonly type: SchedulerErrorType,
    message: string,
  ) {
    super(message);
  }
}

/** The refusal for a request that is invalid or stale. */
export function invalidRequest(message: string): SchedulerRefusal {
  return new SchedulerRefusal(SchedulerErrorType.UNKNOWN, message);
}

/**
 * Checks the cluster id of a request, runs `handle`, and adds the response header to its result. A `SchedulerRefusal`
 * becomes the error in that header. Other errors are rethrown.
 */
export async function answerOf<Fields extends object>(
  clusterId: number,
  header: RequestHeader | undefined,
  handle: () => Fields | Promise<Fields>,
): Promise<Partial<Fields> & { header: ResponseHeader }> {
  try {
    if (header?.clusterId !== clusterId)
      throw invalidRequest(`the request is for cluster ${header?.clusterId}, and this is cluster ${clusterId}`);
    return { ...(await handle()), header: { clusterId } };
  } catch (error) {
    if (!(error instanceof SchedulerRefusal)) throw error;
    return { header: { clusterId, error: { type: error.type, message: error.message } } } as Partial<Fields> & {
      header: ResponseHeader;
    };
  }
}
