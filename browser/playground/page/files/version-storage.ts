import { type Version, includes } from './file-versions';

/** The key of a version is this prefix, the path, `@`, and a name that no other version has. The value is JSON. */
const PREFIX = 'typekv-playground-version/';
/**
 * Release 0.1.0 has one key per file: this prefix and the path. The value is the text. These keys are read, and never
 * changed.
 */
const PLAIN_PREFIX = 'typekv-playground/';

/**
 * Keeps versions of files in the storage of the browser. Each version has its own key, so no tab can overwrite the text
 * of another.
 */
export class VersionStorage {
  private writes = 0;

  /**
   * @param storage `undefined` if the browser's storage is unavailable
   * @param tab a unique id of this tab, which changes on each reload
   */
  constructor(
    private readonly storage: Storage | undefined,
    readonly tab: string,
  ) {}

  get isAvailable(): boolean {
    return this.storage !== undefined;
  }

  /** The files that have a version. */
  paths(): readonly string[] {
    return [...new Set(this.keys().flatMap((key) => pathOf(key) ?? []))];
  }

  versionsOf(path: string): readonly Version[] {
    return [...this.entriesOf(path).values()];
  }

  /**
   * Adds a version, and then removes the older versions that it supersedes. If the storage is full, nothing changes.
   */
  add(path: string, version: Version): void {
    const replaced = [...this.entriesOf(path)].filter(
      ([key, stored]) => key.startsWith(PREFIX) && includes(version, stored),
    );
    try {
      this.storage?.setItem(`${PREFIX}${path}@${this.tab}.${++this.writes}`, JSON.stringify(version));
    } catch {
      return;
    }
    for (const [key] of replaced) this.storage?.removeItem(key);
  }

  private entriesOf(path: string): ReadonlyMap<string, Version> {
    const keys = this.keys().filter((key) => pathOf(key) === path);
    return new Map(
      keys.flatMap((key) => {
        // Another tab may have removed the key since it was listed.
        const value = this.storage!.getItem(key);
        return value === null
          ? []
          : [[key, key.startsWith(PREFIX) ? (JSON.parse(value) as Version) : plainVersion(value)] as const];
      }),
    );
  }

  private keys(): readonly string[] {
    return Object.keys(this.storage ?? {});
  }
}

/** The file that a key of the storage belongs to; `undefined` for the keys of other programs. */
export function pathOf(key: string): string | undefined {
  if (key.startsWith(PREFIX)) return key.slice(PREFIX.length, key.lastIndexOf('@'));
  return key.startsWith(PLAIN_PREFIX) ? key.slice(PLAIN_PREFIX.length) : undefined;
}

/**
 * Converts a file that release 0.1.0 saved as plain text into a `Version`. That release stored no version vector, so
 * one is made up, with the text's hash as the tab id. If a tab that still runs that release changes the text, the
 * result is therefore a concurrent version.
 */
function plainVersion(text: string): Version {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
  return { text, vector: { [`plain ${text.length} ${hash}`]: 1 }, writtenAtMs: 0 };
}

/**
 * The browser's storage, or `undefined` if the browser refuses access, for example to pages that were opened from disk.
 */
export function openStorage(): Storage | undefined {
  try {
    return localStorage ?? undefined;
  } catch {
    return undefined;
  }
}
