/**
 * What a release offers stays valid in every later release: solutions, command lines, fields of results, replay files.
 * This folder is the only place that knows the names of earlier releases. The kit, the stubs and the pages offer
 * today's names only, so new code uses these.
 */

/**
 * The name of a part's module. Commit 09afe4b writes `#lab1/raw-api` for `#labs/lab1/raw-api`; package.json maps these
 * names, too.
 */
export function currentImport(name: string): string {
  return name.replace(/^#(?=lab\d\w*\/)/, '#labs/');
}

/** The command line as it is written today: commit 09afe4b has `help grade` for `grade --help`. */
export function currentWords(words: readonly string[]): readonly string[] {
  return words[0] === 'help' ? [...words.slice(1), '--help'] : words;
}

/** Names for `bench --only`, with today's names. */
const BENCHMARKS: Readonly<Record<string, string>> = { world: 'simulation' };

export function currentBenchmark(name: string): string {
  return Object.hasOwn(BENCHMARKS, name) ? BENCHMARKS[name]! : name;
}

/**
 * The variation of a replay file with today's fields. Commit 09afe4b calls `minimalLatency` `tame`, and lists the
 * operations without the times before which they must not begin.
 */
export function currentVariation({ tame, ...variation }: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const { operations } = variation;
  const isList = Array.isArray(operations) && operations.every((name) => typeof name === 'string');
  return {
    ...variation,
    ...(tame === undefined ? {} : { minimalLatency: tame }),
    ...(isList ? { operations: Object.fromEntries(operations.map((name) => [name, 0])) } : {}),
  };
}

interface TestResult {
  readonly id: string;
  readonly failure?: { readonly references: string; readonly reading?: string };
}

interface Results {
  readonly parts: readonly { readonly tests: readonly TestResult[] }[];
}

/** Results as data, with the fields of all releases. Commit 09afe4b calls the `references` of a failure `reading`. */
export function withReleasedFields(results: Results): Results {
  const parts = results.parts.map((part) => ({ ...part, tests: part.tests.map(withReading) }));
  return { ...results, parts };
}

function withReading(test: TestResult): TestResult {
  return test.failure === undefined
    ? test
    : { ...test, failure: { ...test.failure, reading: test.failure.references } };
}
