/**
 * Goal: every name that a release offered still exists: commands, operations, options, npm scripts, graded tests, and
 * exports with their members. Method: look up the names that `npm run record:release` has recorded. If a name must
 * change, adapt the old one in `releases/`.
 */
import { makeProgram } from '#cli/program';
import { CATALOGUE } from '#grader/catalogue/catalogue';
import { ExtraTestLoader } from '#grader/catalogue/load-extra-tests';
import { suiteOf } from '#grader/catalogue/suites';
import { EXTRA_TESTS_FOLDER } from '#grader/catalogue/tests-of-edition';
import { PROJECT_ROOT } from '#grader/root';
import { CheckoutProgram } from '#tools/release/checkout-program';
import { commandNames } from '#tools/release/command-names';
import { ExportedNames } from '#tools/release/exported-names';
import { missingNames, type Names, projectNames, readNames, RELEASES } from '#tools/release/names';
import { publicModules } from '#tools/release/public-modules';

let commands: Names;
let exported: ExportedNames;

beforeAll(async () => {
  const program = makeProgram(() => undefined);
  // The help comes from this process, because a process per command would be slow.
  commands = await commandNames(async (...words) => {
    if (words.at(-1) !== '--help') return new CheckoutProgram(PROJECT_ROOT).print(...words);
    return (program.commands.find((command) => command.name() === words[0]) ?? program).helpInformation();
  });
  exported = new ExportedNames(PROJECT_ROOT, publicModules(PROJECT_ROOT), []);
});

describe.each(RELEASES)('release %s', (release) => {
  const released = readNames(release);

  test('the commands have their operations and options', () => {
    expect(missingNames(released.commands, commands)).toEqual([]);
  });

  test('the npm scripts, the exports of the package and the graded tests exist', () => {
    const ids = [...CATALOGUE, ...suiteOf('production')].map(({ id }) => id);
    expect(missingNames(released.project, projectNames(PROJECT_ROOT, ids))).toEqual([]);
  });

  test('the exports exist, with their members and parameters', () => {
    const exports = released.exports;
    expect(missingNames(exports, exported.keep(exports))).toEqual([]);
  });

  test("an instructor's test can import the values that the graded tests imported", () => {
    const lines = Object.entries(released.testImports ?? {}).flatMap(([module, names], i) => [
      `import '${module}';`,
      ...names.map((name) => `import { ${name} as ${name}_${i} } from '${module}'; void ${name}_${i};`),
    ]);
    const loader = new ExtraTestLoader({ sources: { 'imports.ts': lines.join('\n') } }, EXTRA_TESTS_FOLDER);
    expect(() => loader.testsIn('imports.ts')).not.toThrow();
  });
});
