/**
 * Goal: contracts cover every stub of labs 1 to 6, and never fire for correct code. Method: run the scripted tests of
 * other correct solutions with them, or the simulations if a part has no scripted test. `contracts.nightly.test.ts`
 * runs all simulations, and `zoo --explanations` measures how many bugs the contracts name.
 */
import { readFileSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { PARTS_WITH_CONTRACTS, contractsOf } from '#grader/catalogue/contracts';
import { EDITION } from '#grader/catalogue/course';
import { testsOf } from '#grader/catalogue/suites';
import { temporarySecondSolution } from '#grader/mutants/testing/second-solution';
import { PROJECT_ROOT } from '#grader/root';
import type { Part } from '#kit/parts';
import { generateMutants } from '#tools/mutation-testing/generated/generate';
import { readHarmless } from '#tools/mutation-testing/generated/harmless';

import { alarmsOf, foldersIn } from './contract-alarms';
import { isScripted, variedSolutions, withVariations } from './variations';

test('each function that students must write has a contract', () => {
  const files = [...new Set(PARTS_WITH_CONTRACTS.map(({ folder }) => folder))].flatMap((folder) =>
    readdirSync(join(PROJECT_ROOT, 'labs', folder)).map((name) => `${folder}/${name}`),
  );
  const missing = files.flatMap((file) => {
    const stubs = readFileSync(join(PROJECT_ROOT, 'labs', file), 'utf8').matchAll(/NotImplemented\('\w+: ([\w.]+)'\)/g);
    const has = (name: string) =>
      name
        .split('.')
        .reduce<unknown>((owner, member) => Object(owner)[member], contractsOf(dirname(file), basename(file)));
    return [...stubs].map(([, name]) => name!).filter((name) => !has(name));
  });
  expect(missing).toEqual([]);
});

function methodsFor(part: Part) {
  const hasScripted = testsOf(part, EDITION).some(({ id }) => isScripted(id));
  return [hasScripted ? 'scripted' : 'simulation'] as const;
}

const SECOND_SOLUTION = foldersIn(temporarySecondSolution());

test.each(PARTS_WITH_CONTRACTS.filter(({ folder }) => folder in SECOND_SOLUTION))(
  'no contract fires for the second solution in $name, or changes its runs',
  async (part) => {
    expect(await alarmsOf(part, SECOND_SOLUTION, { methods: methodsFor(part), comparesHashes: true })).toEqual([]);
  },
);

test.each(PARTS_WITH_CONTRACTS)(
  'no contract fires in $name for a solution with a variation of each part',
  async (part) => {
    const alarms = withVariations(variedSolutions(PARTS_WITH_CONTRACTS)[0]!, (folders) =>
      alarmsOf(part, folders, { methods: methodsFor(part) }),
    );
    expect(await alarms).toEqual([]);
  },
);

const MUTANTS = generateMutants(PARTS_WITH_CONTRACTS);
const HARMLESS = PARTS_WITH_CONTRACTS.flatMap((part) => readHarmless([part]).map(({ id }) => [id, part] as const));

test.each(HARMLESS)('no contract fires for %s, which is listed as harmless', async (id, part) => {
  const { edits } = MUTANTS.find((mutant) => mutant.id === id)!;
  const alarms = withVariations([{ id, folder: part.folder, edits }], (folders) =>
    alarmsOf(part, folders, { methods: methodsFor(part), isQuick: true }),
  );
  expect(await alarms).toEqual([]);
});
