/** The script of a page that grades tests. Its results are compared with those of the command line. */
import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import { runTests } from '#grader/run/run-tests';

import { makeBrowserPool } from '#browser/grader/make-browser-pool';
import { writeFiles } from '#browser/host/file-system';

import { type GradingRequest, type GradingResult, resultOf } from './grading';

declare global {
  var gradeTests: (request: GradingRequest) => Promise<readonly GradingResult[]>;
}

globalThis.gradeTests = async ({ program, files, folders, tests, confirm }) => {
  const script = URL.createObjectURL(new Blob([program], { type: 'text/javascript' }));
  // The page needs the files too, because failure messages refer to their lines.
  writeFiles(files);
  const pool = makeBrowserPool(script, files);
  const planned = tests.map(({ id, ...seeds }) => ({ test: testById(id, EDITION), ...seeds }));
  const runs = await runTests(pool, folders, planned, { course: EDITION, confirm });
  pool.close();
  return runs.map(resultOf);
};
