import { comparisonOf, showList } from './values';

test('a long table is cut around the first value that differs', () => {
  const values = Object.fromEntries(Array.from({ length: 1000 }, (_, i) => [i, [i, i < 500 ? i : undefined] as const]));
  expect(comparisonOf(values).map(({ yours }) => yours)).toEqual([
    ...['496', '497', '498', '499'],
    ...Array(4).fill('nothing'),
  ]);
});

test('different values never print the same, however long they are', () => {
  const long = new Uint8Array(5000).fill(97);
  const compared = comparisonOf({
    bytes: [long, long.with(4000, 98)],
    text: ['a'.repeat(5000), `${'a'.repeat(4000)}b${'a'.repeat(999)}`],
    type: [5, '5'],
  });
  expect(compared.map(({ yours }) => yours)).toEqual([
    expect.stringMatching(/from byte 4000: "ba+"\)$/),
    expect.stringMatching(/^…a+ba+…$/),
    '5 ("5")',
  ]);
});

test('an empty list is a word, and a long one names its length', () => {
  expect([showList([]), showList([1, 2, 3, 4, 5, 6, 7])]).toEqual(['none', '1, 2, 3, … 7 (7 in all)']);
});
