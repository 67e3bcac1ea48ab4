import type { ExamWithQuestions } from '#grader/exam/exam';

import { renderKey } from './key';
import { paperDocument } from './paper';
import { renderSheet } from './sheet';
import { SAMPLE_SEED, sampleExam } from './testing/sample-exam';

test('the source of a sheet has nothing of its key, and not its seed', () => {
  const sheet = paperDocument('Exam', [renderSheet({ name: 'student-a' }, sampleExam())]);
  expect(sheet).toContain('student-a');
  expect(sheet).not.toMatch(new RegExp(`SECRET|lab1/delete|${SAMPLE_SEED}`));
});

test('names and texts of the solution stay text, on a sheet and on a key', () => {
  const text = '<img src=x>';
  const story = {
    actors: [{ name: text, kind: 'machine' as const, state: { standing: text } }],
    steps: [{ say: text }],
  };
  const addressee = { name: text, team: text };
  const pages = [sampleExam({ text, story }), { kind: 'none' as const, reason: text }].flatMap((content) => [
    renderSheet(addressee, content),
    renderKey(addressee, content, [text, text, text]),
  ]);
  expect(pages.filter((page) => page.includes('<img') || !page.includes('&lt;img'))).toEqual([]);
});

/** The points beside the boxes of a key, for each question. */
function markingScheme(exam: ExamWithQuestions): number[][] {
  const sections = renderKey({ name: 'student-a' }, exam, ['a', 'b', 'c']).split('<section>').slice(1);
  return sections.map((section) =>
    [...section.matchAll(/<li><b>([\d.]+) points/g)].map(([, points]) => Number(points)),
  );
}

/** @param counts the number of mentions of each question, in the order in which they are stored */
function withMentions(...counts: readonly number[]): ExamWithQuestions {
  const exam = sampleExam();
  const questions = exam.questions.map((question, i) => ({
    ...question,
    key: { ...question.key, mentions: question.key.mentions.slice(0, counts[i]) },
  }));
  return { ...exam, questions: questions as unknown as ExamWithQuestions['questions'] };
}

test('a key gives 4 points for the answer, 3 for the rule and 3 for the harm, and has a place for the sum', () => {
  const exam = withMentions(2, 2, 3);
  expect(markingScheme(exam)).toEqual(Array(3).fill([4, 3, 3]));
  expect(renderKey({ name: 'student-a' }, exam, ['a', 'b', 'c'])).toMatch(/Score: _+ of 30/);
  expect(renderSheet({ name: 'student-a' }, exam).match(/10 points/g)).toHaveLength(3);
});

test('each question of a stored exam with two mentions per key has 10 points, too', () => {
  expect(markingScheme(withMentions(2, 2, 2))).toEqual([
    [4, 3, 3],
    [4, 6],
    [4, 3, 3],
  ]);
});
