/** The time between two reports of the same thing, in milliseconds. */
const INTERVAL_MS = 30_000;

/** Beyond this number of different things, the oldest one is forgotten. */
const KNOWN_MAX = 1_000;

/** Lets through what was not reported lately, so that a client that tries again and again does not fill a log. */
export class Seldom {
  private readonly reported = new Map<string, { readonly atMs: number; skipped: number }>();

  constructor(private readonly now: () => number = () => performance.now()) {}

  /** @returns how many times it was not reported since the last report; `undefined` if it should not be reported now */
  due(what: string): number | undefined {
    const last = this.reported.get(what);
    if (last !== undefined && this.now() - last.atMs < INTERVAL_MS) {
      last.skipped++;
      return undefined;
    }
    this.reported.delete(what);
    this.reported.set(what, { atMs: this.now(), skipped: 0 });
    if (this.reported.size > KNOWN_MAX) this.reported.delete(this.reported.keys().next().value!);
    return last?.skipped ?? 0;
  }
}
