/** Decides whether the debugger's page can run an extra test, and which files it needs for that. */
import type { GradedTest } from './graded-test';
import { ExtraTestLoader, solutionPrefix } from './load-extra-tests';
import { isPageModule } from './page-modules';
import { EXTRA_TESTS_FOLDER, type ExtraTestFiles } from './tests-of-edition';

export interface PageTest {
  /** The file of the test, and the files and stubs that it imports. The pages of the labs are left out. */
  readonly files: ExtraTestFiles;
  /** The texts of these files and stubs, by path. */
  readonly sources: Readonly<Record<string, string>>;
  /** A module that these files import and a page lacks, such as `node:fs`. */
  readonly missingModule: string | undefined;
}

/** `undefined` for a test of TypeKV itself. */
export function pageTest({ origin: listed }: GradedTest): PageTest | undefined {
  if (listed === undefined) return undefined;
  // A new loader loads only what this one file imports.
  const loader = new ExtraTestLoader(listed.files, EXTRA_TESTS_FOLDER);
  loader.testsIn(listed.path);
  const { sources, modules } = loader.loaded();
  const onlyLoaded = (texts: Readonly<Record<string, string>>, prefix = ''): Record<string, string> =>
    Object.fromEntries(Object.entries(texts).filter(([path]) => Object.hasOwn(sources, prefix + path)));
  const { labs = [] } = listed.files;
  const files: ExtraTestFiles = {
    ...listed.files,
    public: [listed.path],
    hidden: [],
    sources: onlyLoaded(listed.files.sources),
    labs: labs.map((lab) => ({ ...lab, page: '', stubs: onlyLoaded(lab.stubs, solutionPrefix(lab)) })),
  };
  return { files, sources, missingModule: modules.find((name) => !isPageModule(name)) };
}
