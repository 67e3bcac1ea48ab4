/**
 * Goal: contracts cover every stub of labs 1 to 6, and never fire for correct code. Method: run the scripted tests of
 * other correct solutions with them. `contracts.nightly.test.ts` adds the simulations, and `zoo --explanations`
 * measures how many bugs the contracts name.
 */
import { readFileSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { PARTS_WITH_CONTRACTS, contractsOf } from '#grader/catalogue/contracts';
import { temporarySecondSolution } from '#grader/mutants/testing/second-solution';
import { PROJECT_ROOT } from '#grader/root';
import { generateMutants } from '#tools/mutation-testing/generated/generate';
import { readHarmless } from '#tools/mutation-testing/generated/harmless';

import { alarmsOf, foldersIn } from './contract-alarms';
import { variedSolutions, withVariations } from './variations';

jest.setTimeout(900_000);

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

const SECOND_SOLUTION = foldersIn(temporarySecondSolution());

test('no contract fires for the second solution, or changes its runs', async () => {
  expect(await alarmsOf(SECOND_SOLUTION, { methods: ['scripted'], comparesHashes: true })).toEqual([]);
});

test('no contract fires for a solution with a variation of each part', async () => {
  const alarms = withVariations(variedSolutions(PARTS_WITH_CONTRACTS)[0]!, (folders) =>
    alarmsOf(folders, { methods: ['scripted'] }),
  );
  expect(await alarms).toEqual([]);
});

test('no contract fires for a mutant that is listed as harmless', async () => {
  const mutants = generateMutants(PARTS_WITH_CONTRACTS);
  const alarms: string[] = [];
  for (const { name, folder } of PARTS_WITH_CONTRACTS) {
    for (const { id } of readHarmless([{ name, folder }])) {
      const { edits } = mutants.find((mutant) => mutant.id === id)!;
      const [first] = await withVariations([{ id, folder, edits }], (folders) =>
        alarmsOf(folders, { methods: ['scripted'], part: name, isQuick: true }),
      );
      if (first !== undefined) alarms.push(`${id} in ${first}`);
    }
  }
  expect(alarms).toEqual([]);
});
