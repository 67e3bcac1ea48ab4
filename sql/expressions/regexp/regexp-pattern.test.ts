/** Goal: patterns have the meaning that they have in MySQL or MariaDB. Method: compare with answers of MySQL 8.4.2. */
import { type TestSession, testSession } from '#sql/testing/memory-sql';

let session: TestSession;

beforeAll(async () => {
  session = await testSession();
});

const quoted = (text: string): string => `'${text.replaceAll('\\', '\\\\')}'`;

const regexpLike = (text: string, pattern: string, flags: string): Promise<string> =>
  session.run(`SELECT REGEXP_LIKE(${quoted(text)}, ${quoted(pattern)}, '${flags}')`);

test.each([
  ['^\\w+$', 'c', 'नमस्ते', '²'],
  ['a\\b', 'c', 'a²', 'a\u0301'],
  ['\\s', 'c', '\x85', '\u180e'],
  ['^[[:upper:]]+$', 'i', 'abc', '1'],
  ['\\P{Lu}', 'i', '1', 'a'],
  ['[[:alpha:]]', 'c', 'Ⅷ', '1'],
  ['[[:punct:]]', 'c', '!', '$'],
  ['[[:xdigit:]]', 'c', '٣', 'g'],
  ['[:digit:]', 'c', '1', 'd'],
  ['\\p{Greek}', 'c', 'λ', '\u0342'],
  ['^[a-z&&[^b]]$', 'c', 'c', 'b'],
  ['^[\\w--\\d]$', 'c', 'a', '1'],
  ['^[[a-c]-[b]]$', 'c', 'a', 'b'],
  ['^[[a][b]]$', 'c', 'b', 'ab]'],
  ['(?x)[a b]', 'c', 'b', ' '],
  ['a$', 'c', 'a\r\n', 'a\n\n'],
  ['a$', 'cu', 'a\n', 'a\r'],
  ['^b', 'cm', 'a\rb', 'ab'],
  ['^\\n', 'cm', 'a\n\n', 'a\r\n'],
  ['a.', 'c', 'a\t', 'a\r'],
  ['^.$', 'cn', '\r\n', 'ab'],
  ['^strasse$', 'i', 'Straße', 'strase'],
  ['^ß+$', 'i', 'SSß', 'sss'],
  ['(?<=ss)e', 'i', 'ße', 'se'],
  ['^(ß)\\1$', 'i', 'ßSS', 'ßs'],
  ['^\\0141\\U00000062\\y$', 'c', 'aby', '\f1by'],
  ['^(a)\\11$', 'c', 'aa1', 'a\t'],
])('REGEXP_LIKE with %j and the flags %s matches %j, but not %j', async (pattern, flags, matching, other) => {
  expect([await regexpLike(matching, pattern, flags), await regexpLike(other, pattern, flags)]).toEqual(['1', '0']);
});

test.each(['', 'a{', 'a}', '\\b+', '(?<=a*)b', '(?P<n>a)', '(?U)a', '\\pL', '\\N', '[[:<:]]a', '[a&&]', '[[a]'])(
  'REGEXP_LIKE rejects %j, as MySQL does',
  async (pattern) => {
    await expect(regexpLike('a', pattern, 'c')).rejects.toThrow(/regexp|regular expression/);
  },
);

test('REGEXP_LIKE reads bytes as latin1, and does not mix them with a text', async () => {
  expect(await session.run("SELECT REGEXP_LIKE(x'8a', BINARY '^\\\\w$'), REGEXP_LIKE(x'c9', x'e9', 'i')")).toBe('1 1');
  await expect(session.run("SELECT REGEXP_LIKE(BINARY 'a', 'a')")).rejects.toThrow('bytes with a text');
});

test.each([
  ['\\u0061$', 'a\r'],
  ['(?<=a{1,2})[[b]]', 'ab'],
  ['^[\\d-a]$', '-'],
  ['^\\p{Letter}\\w$', 'a\u0301'],
])('REGEXP gives %j the meaning that it has in MySQL, because MariaDB rejects it', async (pattern, text) => {
  expect(await session.run(`SELECT ${quoted(text)} REGEXP ${quoted(pattern)}`)).toBe('1');
});

test.each(['(?<=a+)b', '\\b+', '(?<n>a)(?<n>b)'])('REGEXP rejects %j, as both servers do', async (pattern) => {
  await expect(session.run(`SELECT 'ab' REGEXP ${quoted(pattern)}`)).rejects.toMatchObject({ code: 1139 });
});
