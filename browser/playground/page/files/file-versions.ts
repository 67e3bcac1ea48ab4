/**
 * A version of a file. Versions are ordered by version vectors (Parker et al., Detection of Mutual Inconsistency in
 * Distributed Systems, 1983).
 *
 * Tabs share the browser's storage, but a tab sees other tabs' writes only after a delay. So a tab cannot know whether
 * the text that it edits is the newest. The vector of a version says which edits the version includes. Two versions are
 * concurrent if neither includes the other.
 */
export interface Version {
  /**
   * The file's text, or `null` if the file was reset to its stub. With `null`, the file always shows the site's current
   * stub, even after the site is updated. A file without a stub is deleted.
   */
  readonly text: string | null;
  /** The id of a tab → the number of its edits that the text includes. */
  readonly vector: Readonly<Record<string, number>>;
  /** Milliseconds since 1970. It only decides which of the concurrent versions a tab shows. */
  readonly writtenAtMs: number;
}

/** Whether `later` has all edits of `earlier`. A version includes itself. */
export function includes(later: Version, earlier: Version): boolean {
  return Object.entries(earlier.vector).every(([tab, edits]) => (later.vector[tab] ?? 0) >= edits);
}

/** The versions that no other version includes, newest first. If there are several, they are concurrent. */
export function latestVersions(versions: readonly Version[]): readonly Version[] {
  const latest = versions.filter(
    (version) => !versions.some((other) => includes(other, version) && !includes(version, other)),
  );
  return latest.sort((left, right) => right.writtenAtMs - left.writtenAtMs);
}

/** The version vector of a new version that is written in `tab` and supersedes all versions in `parents`. */
export function vectorAfter(parents: readonly Version[], tab: string): Version['vector'] {
  const vector: Record<string, number> = {};
  for (const [id, edits] of parents.flatMap((parent) => Object.entries(parent.vector)))
    vector[id] = Math.max(vector[id] ?? 0, edits);
  return { ...vector, [tab]: (vector[tab] ?? 0) + 1 };
}
