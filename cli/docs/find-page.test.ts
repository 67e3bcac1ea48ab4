import { findPage } from './find-page';

const PAGES = ['index.html', 'lab1.html', 'lab2a.html', 'lab2ab.html', 'cheatsheets/lab1.html'];

test.each([
  ['lab1', 'lab1.html'],
  ['lab1#durability', 'lab1.html#durability'],
  ['docs/lab1.md#durability', 'lab1.html#durability'],
  ['node_modules\\typekv\\docs\\lab1.md', 'lab1.html'],
  ['lab2ab', 'lab2ab.html'],
  ['lab2a#votes', 'lab2a.html#votes'],
  ['lab2', 'lab2a.html'],
  ['cheatsheets/lab1', 'cheatsheets/lab1.html'],
  ['lab1#"><b>', 'lab1.html#%22%3E%3Cb%3E'],
])('%s names the page %s', (name, address) => {
  expect(findPage(name, PAGES)).toBe(address);
});

test('an unknown page is refused with the names of the pages', () => {
  expect(() => findPage('lab9', PAGES)).toThrow("Unknown page 'lab9'. Available pages: index, lab1, lab2a, lab2ab.");
});
