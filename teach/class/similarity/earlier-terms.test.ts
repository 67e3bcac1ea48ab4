import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import { folderForFile } from '#harness/testing/fixtures';
import { sampleClass } from '#teach/class/testing/sample-class';

import { readEarlierTerms } from './earlier-terms';

const HAND_INS = join(__dirname, 'testing', 'solutions');
const selection = select({ parts: ['lab1'], seedBase: 1 }, EDITION);
const term = folderForFile();
const results = join(term, 'lab1');
beforeAll(() => {
  cpSync(join(HAND_INS, 'flat'), join(results, 'submissions', 'ada', 'labs'), { recursive: true });
  writeFileSync(join(results, 'class.json'), JSON.stringify(sampleClass));
});

test('an earlier term can be a folder of results, a folder of such folders, or hand-ins', async () => {
  const { code, remarks } = await readEarlierTerms([results, term, HAND_INS], { selection });
  expect(code.size).toBe(7);
  expect(code.get(`Ada Çelik in ${results}`)).toEqual(code.get(`flat in ${HAND_INS}`));
  expect(remarks[0]).toContain('1 submission, and 4 without readable code');
});

test("a path without code of the graded parts is refused, and so are the class's own results", async () => {
  const other = select({ parts: ['lab2a'], seedBase: 1 }, EDITION);
  await expect(readEarlierTerms([results], { selection: other })).rejects.toThrow('no readable submission of lab2aa');
  await expect(readEarlierTerms([term], { selection, out: results })).rejects.toThrow('the results of this class');
  await expect(readEarlierTerms([join(term, 'typo')], { selection })).rejects.toThrow('no such file');
});
