/**
 * Goal: every name that the pages of the latest release show still exists: commands, operations, options, npm scripts,
 * graded tests, and exports with their members. Method: look up the names that `npm run record:release` has recorded.
 */
import { makeProgram } from '#cli/program';
import { CATALOGUE } from '#grader/catalogue/catalogue';
import { suiteOf } from '#grader/catalogue/suites';
import { PROJECT_ROOT } from '#grader/root';
import { CheckoutProgram } from '#tools/release/checkout-program';
import { commandNames } from '#tools/release/command-names';
import { ExportedNames } from '#tools/release/exported-names';
import { projectNames } from '#tools/release/names';
import { publicModules } from '#tools/release/public-modules';

import { RELEASED_NAMES, lostNames } from './removed-names';

test('the commands have their operations and options', async () => {
  const program = makeProgram(() => undefined);
  // The help comes from this process, because a process per command would be slow.
  const commands = await commandNames(async (...words) => {
    if (words.at(-1) !== '--help') return new CheckoutProgram(PROJECT_ROOT).print(...words);
    return (program.commands.find((command) => command.name() === words[0]) ?? program).helpInformation();
  });
  expect(lostNames(RELEASED_NAMES.commands, commands)).toEqual([]);
});

test('the npm scripts, the exports of the package and the graded tests exist', () => {
  const ids = [...CATALOGUE, ...suiteOf('production')].map(({ id }) => id);
  expect(lostNames(RELEASED_NAMES.project, projectNames(PROJECT_ROOT, ids))).toEqual([]);
});

test('the exports exist, with their members and parameters', () => {
  const exported = new ExportedNames(PROJECT_ROOT, publicModules(PROJECT_ROOT));
  expect(lostNames(RELEASED_NAMES.exports, exported.keep(RELEASED_NAMES.exports))).toEqual([]);
});
