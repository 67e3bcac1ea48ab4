/** The key of a test that has passed is this prefix and the test's id. So two tabs never overwrite each other. */
const PREFIX = 'typekv-playground-passed/';

/** Remembers which tests passed in their last run, also across a reload. */
export class PassedTests {
  private readonly passed: Set<string>;

  /** @param storage `undefined` if the browser's storage is unavailable */
  constructor(private readonly storage: Storage | undefined) {
    const keys = Object.keys(storage ?? {}).filter((key) => key.startsWith(PREFIX));
    this.passed = new Set(keys.map((key) => key.slice(PREFIX.length)));
  }

  get ids(): ReadonlySet<string> {
    return this.passed;
  }

  record(id: string, hasPassed: boolean): void {
    if (hasPassed) this.passed.add(id);
    else this.passed.delete(id);
    try {
      if (hasPassed) this.storage?.setItem(PREFIX + id, '');
      else this.storage?.removeItem(PREFIX + id);
    } catch {
      // The storage is full. The student loses no code: the next run finds the result again.
    }
  }
}
