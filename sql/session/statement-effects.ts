/**
 * The server repeats a statement after a conflict or a schema change. A rollback does not undo `GET_LOCK` or
 * `RELEASE_LOCK`, so a later attempt gets the results of the earlier calls instead of making them again.
 */
export class StatementEffects {
  /** The results of each call in the running statement, and how many of them the running attempt has got. */
  private readonly calls = new Map<string, { readonly results: unknown[]; used: number }>();

  startStatement(): void {
    if (this.calls.size > 0) this.calls.clear();
  }

  startAttempt(): void {
    for (const known of this.calls.values()) known.used = 0;
  }

  /** @param call identifies the function and its lock */
  async once<Result>(call: string, effect: () => Promise<Result>): Promise<Result> {
    const known = this.calls.get(call) ?? { results: [], used: 0 };
    this.calls.set(call, known);
    if (known.used === known.results.length) known.results.push(await effect());
    return known.results[known.used++] as Result;
  }
}
