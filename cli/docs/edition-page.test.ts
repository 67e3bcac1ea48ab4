import { pageFor } from './edition-page';

const withReference = (...folders: string[]) => ({ isCheckout: false, reference: new Set(folders) });

test('a passage stays only if the edition has the reference of all its parts', () => {
  const page = 'Write it.<!-- if reference lab1,lab2aa -->\nOr assume it.<!-- end -->\n';
  expect(pageFor(withReference('lab1', 'lab2a'), page)).toBe('Write it.\nOr assume it.\n');
  expect(pageFor(withReference('lab1'), page)).toBe('Write it.\n');
});

test('passages can be nested, and can have a text for other editions', () => {
  const page = '<!-- if checkout -->a <!-- if reference -->b<!-- else: c --> d<!-- else: e -->';
  expect(pageFor({ ...withReference('lab1'), isCheckout: true }, page)).toBe('a b d');
  expect(pageFor({ ...withReference(), isCheckout: true }, page)).toBe('a c d');
  expect(pageFor(withReference('lab1'), page)).toBe('e');
});

test('a marked row is left out without a gap in its table', () => {
  const page = '| a |\n| b <!-- only if reference --> |\n| c |\n';
  expect(pageFor(withReference(), page)).toBe('| a |\n| c |\n');
  expect(pageFor(withReference('lab1'), page)).toBe('| a |\n| b |\n| c |\n');
});

test('without the reference, a command runs the code of the student', () => {
  expect(pageFor(withReference(), '$ npx typekv cluster --solution reference --detach\n')).toBe(
    '$ npx typekv cluster --detach\n',
  );
});

test('a comment with an unknown condition stays, so that somebody sees it', () => {
  const page = '<!-- if chekout -->a<!-- end -->\n';
  expect(pageFor(withReference(), page)).toBe(page);
});

test('only a checkout with the reference has the answers', () => {
  const page = '1. Why?\n\n::: answer\nBecause.\n:::\n\n2. How?\n\n   ::: answer\n   So.\n   :::\n';
  expect(pageFor({ ...withReference('lab1'), isCheckout: true }, page)).toBe(page);
  for (const edition of [withReference('lab1'), { ...withReference(), isCheckout: true }])
    expect(pageFor(edition, page)).toBe('1. Why?\n\n2. How?\n\n');
});
