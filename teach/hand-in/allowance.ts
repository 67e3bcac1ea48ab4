/** The limits that hold for sums: over all archives and repositories of a hand-in, or over a whole download. */

/** A sum has passed its limit. Unlike `Unreadable`, it concerns no single file, so it ends the whole search. */
export class AllowanceExceeded extends Error {
  override readonly name = 'AllowanceExceeded';
}

/** A sum with a limit. */
export class Allowance {
  spent = 0;

  /** @param refusal the sentence that names the limit */
  constructor(
    private readonly max: number,
    private readonly refusal: string,
  ) {}

  /** @throws AllowanceExceeded */
  spend(amount: number): void {
    this.check(amount);
    this.spent += amount;
  }

  /** @throws AllowanceExceeded if less than this amount is left */
  check(amount: number): void {
    if (this.spent + amount > this.max) throw new AllowanceExceeded(this.refusal);
  }
}

/** What the reading of one hand-in may cost. docs/submissions.md states the main limits. */
export class HandInAllowances {
  /** The bytes that are taken from archives and commits. */
  readonly bytes = new Allowance(2e9, 'It unpacks to more than 2 GB, not counting node_modules.');
  /** A tar file has no index, so the bytes that we skip cost time, too. */
  readonly tarBytes = new Allowance(5e9, 'Its tar files unpack to more than 5 GB.');
  readonly entries = new Allowance(200_000, 'It has more than 200,000 files and folders, not counting node_modules.');
  readonly packageEntries = new Allowance(2e6, 'It has more than 2,000,000 files in node_modules.');
  readonly pathCharacters = new Allowance(30e6, 'Its paths have more than 30,000,000 characters together.');
  /** The versions of all parts are compared with each other. */
  readonly sources = new Allowance(5_000, 'All versions of its parts have more than 5,000 source files together.');
  readonly sourceBytes = new Allowance(100e6, 'Finding its parts needs more than 100 MB of source code to be read.');
  /** Each import is compared with each file that it could mean. */
  readonly comparisons = new Allowance(5e6, 'Following its imports needs more than 5,000,000 comparisons of names.');

  /**
   * Counts an entry of an archive or a commit. One entry can stand for many folders, so we count the names in which it
   * differs from the entry before it.
   */
  countEntry(names: readonly string[], previous: readonly string[] = []): void {
    const firstNew = names.findIndex((name, i) => name !== previous[i]);
    this.entries.spend(firstNew < 0 ? 1 : names.length - firstNew);
    this.pathCharacters.spend(names.reduce((sum, name) => sum + name.length + 1, 0));
  }
}
