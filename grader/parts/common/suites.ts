/** The suites that have a folder in `grader/parts/`, but no code in `labs/` and no score. */
export const SUITES_WITHOUT_CODE = [
  {
    // It simulates the whole system as `typekv cluster` runs it.
    name: 'production',
    title: 'The production suite',
    page: 'production-suite',
    /** See `LoadedParts.optional`. */
    optionalFolders: [['lab5a'], ['lab5b'], ['lab5c'], ['lab6a', 'lab6b'], ['lab6c']],
  },
] as const;
