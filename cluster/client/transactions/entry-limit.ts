import { ResponseTooLarge } from '#cluster/client/request-refused';

/**
 * How many entries to request at once. If a response is too large for a message, later requests ask for half as many.
 */
export class EntryLimit {
  constructor(private limit: number) {}

  /**
   * @param max how many entries are needed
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
