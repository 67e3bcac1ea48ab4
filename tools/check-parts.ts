import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Finding } from '#cli/checkout';
import { NAVIGATION, cheatSheetFile } from '#cli/docs/navigation';
import type { GradedTest } from '#grader/catalogue/graded-test';
import type { SuiteFile } from '#grader/catalogue/part-exports';
import { loadPartModule } from '#grader/catalogue/part-modules';
import { PARTS_FOLDER } from '#grader/catalogue/public-files';
import { mutantsFolder } from '#grader/mutants/mutants';
import { readMutantsFolder } from '#grader/mutants/mutants-file';
import { slug } from '#grader/next/slug';
import { PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';
import { type Part, countedAs, pageFile } from '#kit/parts';
import { treeFiles } from '#server/system/list-files';
import { UnstubbableReference } from '#teach/stubs/errors';

import { checkCopiedFacts } from './copied-facts';
import { missingLayers } from './page-layers';
import { generateStubs } from './stubs/generate-stubs';

/** The total points that the tests of each lab must have. In an optional lab, each part must have this total. */
const TOTAL_POINTS = 100;

/**
 * Finds everything that is missing from the parts of the course, such as tests, a page or mutants. The findings are in
 * the order of the parts.
 * @param stubs the stubs that are out of date, as `staleStubs` returns them
 */
export async function checkParts(parts: readonly Part[], stubs?: readonly string[]): Promise<readonly Finding[]> {
  stubs ??= await staleStubs();
  const totals = [...new Set(parts.map(countedAs))];
  const findings = parts.flatMap((part) => [
    ...checkReference(part),
    ...checkFiles(part, parts),
    ...checkStubs(part, stubs),
    ...checkTests(part),
    ...checkPage(part),
    ...checkCheatSheet(part, parts),
    ...checkMutants(part),
  ]);
  findings.push(...totals.flatMap((total) => checkPoints(total, parts)));
  // Tables and counts come last, because they can be computed only from complete parts.
  return findings.length > 0 ? findings : checkCopiedFacts();
}

/**
 * Finds the stubs that differ from what the reference generates. It generates all stubs, which takes most of the time
 * of `checkParts`.
 */
export async function staleStubs(): Promise<readonly string[]> {
  try {
    return (await generateStubs({ check: true, root: PROJECT_ROOT })).differences;
  } catch (error) {
    if (error instanceof UnstubbableReference) return [error.message];
    throw error;
  }
}

function checkReference({ name, folder }: Part): Finding[] {
  if (filesIn(`reference/${folder}`).some((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'))) return [];
  return [
    {
      where: name,
      problem: `reference/${folder}/ has no TypeScript file`,
      action: 'write the complete solution there',
    },
  ];
}

/**
 * Checks that every file in a shared folder belongs to one of the folder's parts. Findings are reported for the first
 * of these parts.
 */
function checkFiles({ name, folder }: Part, parts: readonly Part[]): Finding[] {
  const sharing = parts.filter((part) => part.folder === folder);
  if (sharing.length === 1 || sharing[0]!.name !== name) return [];
  const present = filesIn(`reference/${folder}`).filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts'));
  const listed = sharing.flatMap(({ files = [] }) => files);
  const action = 'list each file of the folder under "files" of one part in kit/parts.json';
  const lost = present.filter((file) => listed.filter((other) => other === file).length !== 1);
  const missing = listed.filter((file) => !present.includes(file));
  return [
    ...lost.map((file) => ({
      where: name,
      problem: `reference/${folder}/${file} does not belong to exactly one part`,
      action,
    })),
    ...missing.map((file) => ({
      where: name,
      problem: `reference/${folder}/${file} is listed and does not exist`,
      action,
    })),
  ];
}

function checkStubs({ name, folder }: Part, differences: readonly string[]): Finding[] {
  const stale = differences.filter((difference) => /^(?:labs|reference)\/([^/]+)\//.exec(difference)?.[1] === folder);
  return stale.map((difference) => ({ where: name, problem: difference, action: 'run npx typekv stubs' }));
}

/** `undefined` if the folder has no file that lists its tests. */
function loadSuite(folder: string): readonly GradedTest[] | undefined {
  const suite: Partial<SuiteFile> | undefined = loadPartModule(folder, 'tests/index.ts');
  return suite && (suite.tests ?? []);
}

function checkTests({ name, folder }: Part): Finding[] {
  const tests = loadSuite(folder);
  const file = `${PARTS_FOLDER}/${folder}/tests/index.ts`;
  if (tests === undefined)
    return [{ where: name, problem: `${file} is missing`, action: 'export the list "tests" from it' }];
  if (tests.some(({ part }) => part === name)) return [];
  return [{ where: name, problem: `${file} has no test of this part`, action: `add a test with part: '${name}'` }];
}

/** The parts of a folder share one cheat sheet. It is reported for the first of them. */
function checkCheatSheet({ name, folder }: Part, parts: readonly Part[]): Finding[] {
  const file = cheatSheetFile(folder);
  if (parts.find((part) => part.folder === folder)!.name !== name || existsSync(join(PROJECT_ROOT, file))) return [];
  return [{ where: name, problem: `${file} is missing`, action: 'write the cheat sheet of the part' }];
}

function checkPage({ name, folder, page, title }: Part): Finding[] {
  const file = pageFile({ page });
  if (!existsSync(join(PROJECT_ROOT, file)))
    return [{ where: name, problem: `${file} is missing`, action: 'write the page of the part' }];
  const text = decodeText(readFileSync(join(PROJECT_ROOT, file)));
  const missing = (problem: string, action: string): Finding => ({
    where: name,
    problem: `${file} ${problem}`,
    action,
  });
  const findings: Finding[] = [];
  if (page === name && !text.startsWith(`# ${name}: ${title}\n`))
    findings.push(missing('has another title than kit/parts.json', `begin it with "# ${name}: ${title}"`));
  if (!new RegExp(`^<!-- generated: graded-tests ${name} -->$`, 'm').test(text))
    findings.push(
      missing(
        'has no table of the graded tests',
        `add the lines "<!-- generated: graded-tests ${name} -->" and "<!-- end generated -->"`,
      ),
    );
  if (!NAVIGATION.some(({ files }) => files.includes(file)))
    findings.push(missing('is not in the navigation', 'add it to cli/docs/navigation.ts'));
  const anchors = new Set([...text.matchAll(/^#{2,} (.+)$/gm)].map(([, heading]) => slug(heading!)));
  const ofPart = (loadSuite(folder) ?? []).filter(({ part }) => part === name);
  const lost = ofPart.filter(({ docsAnchor }) => !anchors.has(docsAnchor));
  return [
    ...findings,
    ...missingLayers(text, name, ofPart).map(({ problem, action }) => missing(problem, action)),
    ...lost.map(({ id, docsAnchor }) =>
      missing(`has no heading #${docsAnchor}`, `add the heading that explains the property of the test ${id}`),
    ),
  ];
}

function checkMutants({ name, folder }: Part): Finding[] {
  const mutants = readMutantsFolder(join(PROJECT_ROOT, mutantsFolder(folder)));
  const kill = `run npx typekv zoo ${folder} --update`;
  if (mutants.length === 0) {
    const action = `add one with npx typekv zoo --import --bug NAME, then ${kill}`;
    return [{ where: name, problem: `${mutantsFolder(folder)}/ has no mutant`, action }];
  }
  return mutants
    .filter((mutant) => mutant.kill === undefined)
    .map(({ id }) => ({ where: name, problem: `no test is recorded that kills ${id}`, action: kill }));
}

/**
 * Checks that the points of the tests add up to `TOTAL_POINTS`.
 * @param total the name of the lab or part whose tests are summed
 */
function checkPoints(total: string, parts: readonly Part[]): Finding[] {
  const counted = parts.filter((part) => countedAs(part) === total);
  const names = counted.map(({ name }) => name);
  const folders = [...new Set(counted.map(({ folder }) => folder))];
  const tests = folders.flatMap((folder) => loadSuite(folder) ?? []).filter(({ part }) => names.includes(part));
  const points = tests.reduce((sum, test) => sum + test.points, 0);
  // Do not report a part without tests here: another check already reports that its test suite is missing.
  if (points === TOTAL_POINTS || tests.length === 0) return [];
  return [
    {
      where: total,
      problem: `its tests have ${points} points`,
      action: `change their points so that the sum is ${TOTAL_POINTS}`,
    },
  ];
}

/** The names of the files in a folder, and in the folders inside; none if it does not exist. */
function filesIn(folder: string): readonly string[] {
  return treeFiles(join(PROJECT_ROOT, folder));
}
