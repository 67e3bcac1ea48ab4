/** The compiler settings of a lab. `lab check` uses them, and `lab new` writes them for editors. */
import { dirname, join } from 'node:path';

import type { OwnLabSource } from '#grader/catalogue/own-labs';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { solutionProject } from '#grader/run/type-check';

type Lab = Pick<OwnLabSource, 'name' | 'folder' | 'solution'>;

const NOT_INCREMENTAL = { incremental: false, tsBuildInfoFile: null };

/** @param folder the solution, or the stubs. Both are written in the language of solutions */
export function projectOfSolution({ name }: Lab, folder: string): object {
  return solutionProject([folder], { [`#labs/${name}/*`]: [join(folder, '*')] }, NOT_INCREMENTAL);
}

/** Tests may also use the modules of Node. */
export function projectOfTests({ name, folder, solution }: Lab): object {
  const inTypeKV = (path: string): string => join(PROJECT_ROOT, path);
  return {
    extends: inTypeKV('tsconfig.json'),
    compilerOptions: {
      ...NOT_INCREMENTAL,
      module: 'commonjs',
      moduleResolution: 'bundler',
      checkJs: false,
      allowImportingTsExtensions: true,
      rootDir: null,
      types: ['node'],
      typeRoots: [dirname(dirname(require.resolve('@types/node/package.json')))],
      paths: {
        'typekv/lab': [inTypeKV(IS_INSTALLED ? 'dist/grader/lab/index.d.ts' : 'grader/lab/index.ts')],
        'typekv/kit/*': [inTypeKV('kit/*')],
        [`#labs/${name}/*`]: [join(solution, '*')],
        '#*': [inTypeKV('*')],
      },
    },
    files: [inTypeKV('harness/language/library.d.ts')],
    include: [join(folder, '**/*.ts')],
    exclude: [solution],
  };
}
