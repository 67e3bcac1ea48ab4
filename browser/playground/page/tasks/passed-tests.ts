import type { Files } from '#browser/playground/program/interface';
import { type Part, partsLoadedBy } from '#kit/parts';

/**
 * The key of a test that has passed is this prefix and the test's id. So two tabs never overwrite each other. The value
 * is the fingerprint of the code that passed.
 */
const PREFIX = 'typekv-playground-passed/';

export function isResultKey(key: string): boolean {
  return key.startsWith(PREFIX);
}

/** What a grade of a part depends on. */
export interface GradedWork {
  readonly files: Files;
  /** Whether earlier parts are taken from the reference. */
  readonly assumes: boolean;
}

/** A hash of the code that the tests of a part can load. An edit of a later part does not change it. */
export function fingerprint(part: Part, { files, assumes }: GradedWork): string {
  const folders = new Set(partsLoadedBy([part]).map(({ folder }) => folder));
  const text = JSON.stringify(Object.entries(files).filter(([path]) => folders.has(path.split('/')[0]!)));
  // FNV-1a, over the code units of the text.
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return `${assumes} ${text.length} ${hash}`;
}

/** Remembers which tests passed in their last run, and with which code, also across a reload. */
export class PassedTests {
  private passed = new Map<string, string | null>();

  /** @param storage `undefined` if the browser's storage is unavailable */
  constructor(private readonly storage: Storage | undefined) {
    this.refresh();
  }

  /** Loads the stored results, which include those of other tabs. */
  refresh(): void {
    const { storage } = this;
    if (storage === undefined) return;
    const keys = Object.keys(storage).filter(isResultKey);
    this.passed = new Map(keys.map((key) => [key.slice(PREFIX.length), storage.getItem(key)]));
  }

  /** The tests that passed in their last run, with any code. */
  get ids(): ReadonlySet<string> {
    return new Set(this.passed.keys());
  }

  /** The tests that passed with the code that has this fingerprint. */
  idsFor(code: string): ReadonlySet<string> {
    return new Set([...this.passed.keys()].filter((id) => this.passed.get(id) === code));
  }

  record(id: string, hasPassed: boolean, code: string): void {
    if (hasPassed) this.passed.set(id, code);
    else this.passed.delete(id);
    try {
      if (hasPassed) this.storage?.setItem(PREFIX + id, code);
      else this.storage?.removeItem(PREFIX + id);
    } catch {
      // The storage is full. The student loses no code: the next run finds the result again.
    }
  }
}
