import { type GradePool, makePool } from '#grader/run/make-pool';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';

/** One worker and a folder for the mutants of a test file. Both are removed after its last test. */
export function poolAndFolder(): { readonly pool: GradePool; readonly folder: string } {
  const [pool, folder] = [makePool(1), makeTemporaryFolder('typekv-zoo-test-')];
  afterAll(() => {
    pool.close();
    discardFiles(folder);
  });
  return { pool, folder };
}
