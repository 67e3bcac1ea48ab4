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
