import { EDITION } from '#grader/catalogue/course';
import type { Part } from '#kit/parts';

import { printAllPass } from './print-next';

const part = (name: string, optional?: boolean): Part => ({
  name,
  lab: name,
  folder: name,
  title: `Title of ${name}`,
  page: name,
  optional,
});

const [first, last, optional, more] = [part('lab7'), part('lab8'), part('lab9a', true), part('lab9b', true)];
const code = { course: EDITION, solution: { name: 'labs', folder: '' }, assumed: new Set<string>() };
const options = { parts: [first, last, optional, more], code, columns: 80 };

test('the message after all required parts says that the course is complete, and names the first optional part', () => {
  expect(printAllPass([first, last], options)).toMatch(
    /All tests of lab7, lab8 pass.\nYou have completed the course.\nAn optional part is lab9a, Title of lab9a\./,
  );
});

test('the message after some parts names the next part, and does not say that the course is complete', () => {
  expect(printAllPass([first], options)).toMatch(/All tests of lab7 pass.\nThe next part is lab8,/);
  expect(printAllPass([last], options)).toMatch(/All tests of lab8 pass.\nAn optional part is lab9a,/);
  expect(printAllPass([optional], options)).toMatch(/All tests of lab9a pass.\nThe next part is lab9b,/);
  expect(printAllPass([more], options)).toBe('All tests of lab9b pass.\n');
});

test('no part leads to an own lab, and an own lab leads to no part', () => {
  const [gossip, locks] = ['gossip', 'locks'].map((name) => ({ ...part(name, true), isOwnLab: true }));
  const withOwn = { ...options, parts: [...options.parts, gossip!, locks!] };
  expect(printAllPass([more], withOwn)).toBe('All tests of lab9b pass.\n');
  expect(printAllPass([gossip!], withOwn)).toBe('All tests of gossip pass.\n');
  expect(printAllPass([first, gossip!], withOwn)).toContain('The next part is lab8,');
});
