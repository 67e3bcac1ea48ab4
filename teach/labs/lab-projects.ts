/** The compiler settings of a lab. `lab check` uses them, and `lab new` writes them for editors. */
import { dirname, join } from 'node:path';

import type { OwnLabSource } from '#grader/catalogue/own-labs';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { solutionProject } from '#grader/run/type-check';

type Lab = Pick<OwnLabSource, 'name' | 'folder' | 'solution'>;

const NOT_INCREMENTAL = { incremental: false, tsBuildInfoFile: null };

/** The folders with the code of other own labs, by the names of the labs. */
export type OtherLabs = Readonly<Record<string, string>>;

export function solutionsOf(labs: readonly Lab[]): OtherLabs {
  return Object.fromEntries(labs.map(({ name, solution }) => [name, solution]));
}

/** Any other name is taken for a part of TypeKV. Its stubs have the types that every student's solution has. */
function pathsOfParts(labs: OtherLabs): Record<string, readonly string[]> {
  const own = Object.entries(labs).map(([name, folder]) => [`#labs/${name}/*`, [join(folder, '*')]] as const);
  return { ...Object.fromEntries(own), '#labs/*': [join(PROJECT_ROOT, 'labs', '*')] };
}

/** @param folder the solution, or the stubs. Both are written in the language of solutions */
export function projectOfSolution({ name }: Lab, folder: string, others: OtherLabs = {}): object {
  return solutionProject([folder], pathsOfParts({ ...others, [name]: folder }), NOT_INCREMENTAL);
}

/** Tests may also use the modules of Node. */
export function projectOfTests({ name, folder, solution }: Lab, others: OtherLabs = {}): object {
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
        ...pathsOfParts({ ...others, [name]: solution }),
        '#*': [inTypeKV('*')],
      },
    },
    files: [inTypeKV('harness/language/library.d.ts')],
    include: [join(folder, '**/*.ts')],
    exclude: [solution],
  };
}
