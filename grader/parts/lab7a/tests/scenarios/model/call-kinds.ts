/**
 * Most calls of an engine append a record or read a block. The few calls of a compaction or a recovery are the risky
 * ones, and a random moment seldom meets them. So the tests sort calls into kinds, and prefer those they have hit
 * least.
 */
import type { Draws } from '#grader/parts/scenarios/draws';
import type { About } from '#harness/simulation/files/simulated-files';

/** Files whose names differ only in numbers have the same role. */
export function roleOf(name: string): string {
  return name.replace(/[\da-f]*\d[\da-f]*/g, '#');
}

export class CallKinds {
  private readonly hits = new Map<string, number>();
  private recent = ['', ''];

  /**
   * Decides whether to hit a call. Its kind is its method and file, those of the last different call, whether these
   * were repeated, and `situation`.
   * The more often a kind was hit, the less likely the next hit is.
   * @param isUseful false for a call that counts only as the predecessor of the next one
   */
  shouldHit(draws: Draws, { call, name = '', offset }: About, situation: string, isUseful = true): boolean {
    const label = `${call} ${roleOf(name)}${call === 'write' && offset === 0 ? ' at its start' : ''}`;
    const last = this.recent[1]!;
    this.recent = last.startsWith(`${label} `) ? [this.recent[0]!, `${label} again`] : [last, `${label} once`];
    const kind = `${situation}: ${this.recent.join(', ')}`;
    const hits = this.hits.get(kind) ?? 0;
    if (!isUseful || !draws.oneIn(2 + 4 * hits)) return false;
    this.hits.set(kind, hits + 1);
    return true;
  }
}
