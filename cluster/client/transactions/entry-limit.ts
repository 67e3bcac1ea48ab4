import { ResponseTooLarge } from '#cluster/client/request-refused';

/**
 * An adaptive limit for the number of entries per request. It is halved whenever a response is too large for one
 * message.
 */
export class EntryLimit {
  constructor(private limit: number) {}

  /**
   * Calls `attempt`, and retries with half the limit as long as it throws `ResponseTooLarge`.
   * @param max the number of entries that the caller needs
   * @param attempt sends a request for at most `limit` entries
   */
  async fit<Result>(max: number, attempt: (limit: number) => Promise<Result>): Promise<Result> {
    for (;;) {
      const limit = Math.min(max, this.limit);
      try {
        return await attempt(limit);
      } catch (error) {
        if (!(error instanceof ResponseTooLarge) || limit === 1) throw error;
        this.limit = Math.ceil(limit / 2);
      }
    }
  }
}
