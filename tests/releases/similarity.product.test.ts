/**
 * Goal: a copy of a released reference is reported once, however much the reference has changed since, and honest work
 * is not. Method: compare each part of an old and of the latest release with the stored fingerprints, and with an
 * unrelated reference.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { temporarySecondSolution } from '#grader/mutants/testing/second-solution';
import { PROJECT_ROOT } from '#grader/root';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { REFERENCE, findSimilar, printsOf } from '#teach/class/similarity/find-similar';
import { readCode } from '#teach/class/similarity/read-code';
import { readReleasedPrints } from '#teach/class/similarity/released-references';
import { allPrints } from '#teach/class/similarity/weights';
import { sampleClass } from '#teach/class/testing/sample-class';
import { writeViews } from '#teach/class/write-views';
import { PROGRAMS, releaseCommits } from '#tools/release/releases';

const RELEASES = [...releaseCommits().keys()];
const SECOND = RELEASED_FILES.of('second').restoreForTests();
const SECOND_SOLUTION = temporarySecondSolution();
const SOLUTIONS = new Map([
  ['second', SECOND],
  [RELEASES.at(-1)!, PROGRAMS.restoreForTests('solution')],
]);

const home = makeTemporaryFolder('typekv-similarity-');
afterAll(() => discardFiles(home));

test('every release has fingerprints', () => {
  expect([...readReleasedPrints([]).keys()]).toEqual(RELEASES);
});

describe.each(EDITION.parts)('$name', ({ name, folder }) => {
  const releases = [...SOLUTIONS.keys()].filter((release) => existsSync(join(SOLUTIONS.get(release)!, folder)));
  const copies = new Map(releases.map((release) => [release, readCode(SOLUTIONS.get(release)!, [name], EDITION)]));
  const stubs = readCode(join(PROJECT_ROOT, 'labs'), [name], EDITION);
  const honest = readCode(SECOND_SOLUTION, [name], EDITION);
  const released = readReleasedPrints([name]);

  test('the stored fingerprints are still valid; if not, see "A release" in tools/release/README.md', () => {
    for (const [release, code] of copies) {
      const current = allPrints(printsOf(code, new Set()));
      expect([...released.get(release)!].filter((print) => !current.has(print))).toEqual([]);
    }
  });

  test('each copy is reported once', () => {
    const pairs = findSimilar({ submissions: copies, given: stubs, reference: honest, released });
    expect(
      pairs
        .filter(({ right }) => right === REFERENCE)
        .map(({ left }) => left)
        .sort(),
    ).toEqual(releases.toSorted());
  });

  test('an honest solution is not reported, and neither are stubs that are no longer given', () => {
    for (const code of [honest, stubs]) {
      expect(findSimilar({ submissions: new Map([['ada', code]]), given: new Map(), released })).toEqual([]);
    }
  });
});

test('a copied solution of an own lab adds to the share of a released reference', () => {
  const ownReference = readCode(SECOND_SOLUTION, ['lab4b'], EDITION);
  const copy = new Map([...readCode(SECOND, ['lab2b'], EDITION), ...ownReference]);
  const code = { submissions: new Map([['ada', copy]]), given: new Map(), released: readReleasedPrints(['lab2b']) };
  expect(findSimilar({ ...code, ownReference })[0]!.share).toBeGreaterThan(findSimilar(code)[0]!.share);
});

test('the page of a class names the latest release that matches best', () => {
  const folder = join(home, 'class');
  RELEASED_FILES.of('second').restore(join(folder, sampleClass.submissions[0]!.folder, 'labs/lab2b'), 'lab2b');
  const results = { ...sampleClass, options: { ...sampleClass.options, parts: ['lab2b'] } };
  writeViews(folder, results, { course: EDITION, stubs: new Map() });
  // The code of lab2b was the same from the second release up to this one.
  expect(readFileSync(join(folder, 'similar.html'), 'utf8')).toContain('the reference solution of version 0.8.0');
});
