/**
 * Goal: no contract fires for correct code. Method: run the tests of labs 1 to 4 on every correct solution that we
 * have.
 */
import { join } from 'node:path';

import { RELEASED_FILES } from '#harness/testing/released-files';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { RELEASES } from '#tools/release/names';

import { SECOND_SOLUTION, alarmsOf, foldersIn } from './contract-alarms';
import { variedSolutions, withVariations } from './variations';

jest.setTimeout(1_200_000);

const restored = makeTemporaryFolder('typekv-released-');
afterAll(() => discardFiles(restored));

const methods = ['scripted', 'simulation'] as const;

test('no contract fires for the second solution, or changes its runs', async () => {
  const options = { methods: [...methods, 'exploration' as const], comparesHashes: true };
  expect(await alarmsOf(SECOND_SOLUTION, options)).toEqual([]);
});

test.each(RELEASES)('no contract fires for the reference of the release %s', async (name) => {
  const folders = foldersIn(RELEASED_FILES.restore(name, join(restored, name)));
  // That reference has a real bug, which costs it two tests: it ignores a vote that follows a rejection.
  const isKnownBug = (alarm: string): boolean => name === 'first' && alarm.includes('`handleRequestVoteResponse`');
  expect((await alarmsOf(folders, { methods })).filter((alarm) => !isKnownBug(alarm))).toEqual([]);
});

for (const variations of variedSolutions()) {
  test(`no contract fires for ${variations.map(({ id }) => id).join(', ')}`, async () => {
    expect(await withVariations(variations, (folders) => alarmsOf(folders, { methods }))).toEqual([]);
  });
}
