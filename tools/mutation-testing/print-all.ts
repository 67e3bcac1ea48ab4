import { endCommand } from '#cli/end-command';
import { EXIT } from '#cli/exit-codes';
import { printError } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import { asJson, writeFile } from '#grader/output/write-results';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';

/** Gives `run` a pool and a temporary folder, and prints each of its results as soon as it is known. */
export async function printAll<Result>(
  { workers }: { readonly workers?: number },
  total: number,
  print: (result: Result) => string,
  run: (pool: GradePool, folder: string) => AsyncIterable<Result>,
): Promise<readonly Result[]> {
  const folder = makeTemporaryFolder('typekv-zoo-');
  const tidy = (): void => discardFiles(folder);
  const interrupt = (): void => void endCommand(EXIT.interrupted);
  process.once('exit', tidy).once('SIGINT', interrupt).once('SIGTERM', interrupt);
  const pool = makePool(workers);
  const results: Result[] = [];
  const show = (): void => showProgress(`Grading the mutants: ${results.length} of ${total} done`);
  show();
  try {
    for await (const result of run(pool, folder)) {
      results.push(result);
      show();
      process.stdout.write(print(result));
    }
  } finally {
    pool.close();
  }
  return results;
}

/** Writes the file of `--json`, if there is one. Returns false if that has failed, or if a result is broken. */
export function saveResults(file: string | undefined, results: readonly { readonly broken?: string }[]): boolean {
  const problems = writeFile('json', file, () => asJson(results));
  for (const problem of problems) printError(problem);
  return problems.length === 0 && results.every(({ broken }) => broken === undefined);
}
