import { classCsv } from './csv';
import { sampleClass } from './testing/sample-class';
import type { SubmissionResult } from './results';

const rows = (text: string): string[] => text.split('\r\n');

test('there is one row for each submission, with its points by part and test', () => {
  const [header, ...others] = rows(classCsv(sampleClass));
  expect(header).toBe('\ufeffname,key,state,points,lab1,lab1/put-then-get,lab1/crash,notes,type errors');
  expect(others).toEqual([
    '"Ada Çelik",ada,graded,20,20,5,15,,0',
    `"'=1+1",ben,graded,5,5,5,0,,4`,
    '"<i>b</i>",b-i-b,graded,0,0,0,0,The file lab1/raw-api.ts is missing.,',
    'eva,eva,unreadable,0,0,0,0,The archive is damaged.,',
    'finn,finn,no verdict,,,,,The grade took more than 30 minutes.,',
    '',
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
  const submissions = [{ ...(sampleClass.submissions[0] as SubmissionResult), name }];
  expect(rows(classCsv({ ...sampleClass, submissions }))[1]).toBe(`${cell},ada,graded,20,20,5,15,,0`);
});
