import { drawMutants, secondsUntilShown } from './saves';

test('a seed draws the same number of mutants from each lab, and another seed draws others', () => {
  const ids = (seed: number): string[] => drawMutants(8, seed).map(({ mutant }) => mutant.id);
  expect(
    drawMutants(8, 1)
      .map(({ part }) => part[3])
      .join(''),
  ).toBe('11223344');
  expect(ids(1)).toEqual(ids(1));
  expect(ids(2)).not.toEqual(ids(1));
});

test('a failure counts as shown when it is new, and has the place that it will get', () => {
  const screens = [['FAILED a.ts:1', 'FAILED a.ts:1\nOld result. Grading'], ['FAILED'], ['FAILED\na.ts:2']];
  const frames = screens.flatMap((texts, screen) => texts.map((text) => ({ text, screen, seconds: screen })));
  expect([2, 3, 4].map((count) => secondsUntilShown(frames.slice(0, count)))).toEqual([undefined, 1, 2]);
});
