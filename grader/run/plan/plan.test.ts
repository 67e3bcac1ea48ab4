import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import { COURSE_PARTS, PARTS } from '#kit/parts';

import { select } from './plan';

const namesOf = (options: Partial<Parameters<typeof select>[0]>): string[] =>
  select({ parts: [], ...options }, EDITION).parts.map(({ name }) => name);

describe('optional parts', () => {
  test('are left out if nobody names a part, and the others have 400 points', () => {
    const { parts, tests } = select({ parts: [] }, EDITION);
    expect(parts).toMatchObject(COURSE_PARTS);
    expect(tests.reduce((sum, { test }) => sum + test.points, 0)).toBe(400);
    expect(COURSE_PARTS.length).toBeLessThan(PARTS.length);
  });

  test('are selected by their names, by the name of their lab, and by the id of a test', () => {
    expect(namesOf({ parts: ['lab5a'] })).toEqual(['lab5a']);
    expect(namesOf({ parts: ['lab5', 'lab1'] })).toEqual([
      'lab1',
      ...PARTS.filter(({ lab }) => lab === 'lab5').map(({ name }) => name),
    ]);
    expect(namesOf({ test: 'lab5a/ask-first' })).toEqual(['lab5a']);
  });

  test('are not selected by a text that one of their titles contains', () => {
    expect(namesOf({ test: 'leader' })).toEqual(COURSE_PARTS.map(({ name }) => name));
  });
});

describe('several texts', () => {
  const idsOf = (test: string | readonly string[], parts: readonly string[] = ['lab1']): string[] =>
    select({ parts, test }, EDITION).tests.map((planned) => planned.test.id);

  test('select the tests of each, once, in the order of the catalogue', () => {
    const both = [...idsOf('crash'), ...idsOf('scan')];
    expect(idsOf(['scan', 'crash']).sort()).toEqual([...new Set(both)].sort());
    expect(idsOf(['scan', 'crash'])).toEqual(idsOf(['crash', 'scan']));
  });

  test('are all checked', () => expect(() => idsOf(['crash', 'crahs'])).toThrow("No test matches 'crahs'"));

  test('can name tests of optional parts and of others', () =>
    expect(idsOf(['lab5a/ask-first', 'lab1/binary-data'], [])).toEqual(['lab1/binary-data', 'lab5a/ask-first']));
});

describe('an early check', () => {
  const isSelected = (options: Partial<Parameters<typeof select>[0]>): boolean =>
    select({ parts: ['lab2b'], ...options }, EDITION).tests.some(({ test }) => test.id === 'lab2b/persist-ready');

  test('is not in a grade of its part, so it changes neither the exit code nor the results of a class', () => {
    expect(isSelected({})).toBe(false);
    expect(isSelected({ test: 'batch' })).toBe(false);
  });

  test('is selected by its name or its title, and for next', () => {
    expect(isSelected({ test: 'persist-ready' })).toBe(true);
    expect(isSelected({ test: testById('lab2b/persist-ready', EDITION).title })).toBe(true);
    expect(isSelected({ includesEarlyChecks: true })).toBe(true);
  });
});
