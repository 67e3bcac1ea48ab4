import type { ExtraTestFiles } from '#grader/catalogue/tests-of-edition';

/**
 * Tells an instructor what students get of the labs and tests of a course file, so that no secret leaves unnoticed.
 *
 * @param reference the folders of the parts whose solution the edition has
 */
export function describeOwnFiles(
  course: string,
  { sources, labs = [] }: ExtraTestFiles,
  reference: ReadonlySet<string>,
): readonly string[] {
  const isIn = (folder: string, path: string): boolean => path.startsWith(`${folder}/`);
  const ofLabs = labs.flatMap(({ name, folder, stubs }) => [
    `Students get these files of the lab ${name}:`,
    '  its page, without the answers',
    `  stubs: ${Object.keys(stubs).join(', ')}`,
    `  tests: ${Object.keys(sources)
      .filter((path) => isIn(folder, path))
      .join(', ')}`,
    reference.has(name) ? `The edition also contains your solution of ${name}.` : 'They do not get its solution.',
  ]);
  const others = Object.keys(sources).filter((path) => !labs.some(({ folder }) => isIn(folder, path)));
  return [...ofLabs, ...(others.length === 0 ? [] : [`Students get these files of ${course}: ${others.join(', ')}.`])];
}
