import { classCsv } from './csv';
import { sampleClass } from './testing/sample-class';
import type { SubmissionResult } from './results';

const rows = (text: string): string[] => text.split('\r\n');

test('there is one row for each submission, with its points by part and test', () => {
  const [header, ...others] = rows(classCsv(sampleClass));
  expect(header).toBe(
    '\ufeffname,key,state,points,lab1,lab1/put-then-get,lab1/crash,notes,type errors,' +
      'score,days late,id,email,login,members,attempt,handed in,repository,commit,source,unsafe,withheld',
  );
  expect(others).toEqual([
    '"Ada Çelik",ada,graded,20,20,5,15,,0,,,,,,,,,,,ada.zip,,',
    `"'=1+1",ben,graded,5,5,5,0,,4,,,,,,,,,,,ben.zip,durability,`,
    '"<i>b</i>",b-i-b,graded,0,0,0,0,The file lab1/raw-api.ts is missing.,,,,,,,,,,,,b-i-b.zip,,',
    'eva,eva,unreadable,,,,,The archive is damaged.,,,,,,,,,,,,eva.zip,,',
    'finn,finn,no verdict,,,,,The grade took more than 30 minutes.,,,,,,,,,,,,finn.zip,,',
    '',
  ]);
});

const rowOf = (about: Partial<SubmissionResult>): string =>
  rows(classCsv({ ...sampleClass, submissions: [{ ...sampleClass.submissions[0]!, ...about }] }))[1]!;

test.each(['unreadable', 'ambiguous', 'missing', 'no verdict'] as const)('the state %s has no points', (state) => {
  expect(rowOf({ state }).split(',').slice(2, 7)).toEqual([state, '', '', '', '']);
});

test('a row has the score, the ids, the attempt, the repository and the commit, and all of them are text', () => {
  const row = rowOf({
    score: 18,
    lateness: { days: 1, penalty: 2 },
    id: '101',
    email: '=a@example.com',
    login: '@ada',
    members: [{ name: '+Ada', id: '101' }, { name: 'Ben' }],
    attempt: { number: 2, count: 3, time: '2026-10-01T12:00:00' },
    repository: { address: 'https://git.example/ada/my-kv', commit: 'abc123', time: '2026-10-01T11:00:00Z' },
  });
  expect(row.split(',').slice(9)).toEqual([
    ...['18', '1', '101', `"'=a@example.com"`, `"'@ada"`, `"'+Ada (101); Ben"`, '2', '2026-10-01T12:00:00'],
    ...['https://git.example/ada/my-kv', 'abc123', 'ada.zip', '', ''],
  ]);
});

test.each([
  ['=HYPERLINK("http://a")', `"'=HYPERLINK(""http://a"")"`],
  ['+1+1', `"'+1+1"`],
  ['-1+1', `"'-1+1"`],
  ['@SUM(A1)', `"'@SUM(A1)"`],
  ['＝1+1', `"'＝1+1"`],
  ['\t=1+1', `"' =1+1"`],
  ['\r\n=1+1', `"' =1+1"`],
  ['-5', '-5'],
  ['a",=1+1', '"a"",=1+1"'],
  ['a\r\n=1+1', '"a =1+1"'],
  ['\u001b[31mred', '"�[31mred"'],
  ['Žofie O’Neill', '"Žofie O’Neill"'],
])('the name %j is text in a cell of its own: %s', (name, cell) => {
  expect(rowOf({ name })).toBe(`${cell},ada,graded,20,20,5,15,,0,,,,,,,,,,,ada.zip,,`);
});
