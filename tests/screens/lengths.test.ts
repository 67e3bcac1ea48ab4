/** Goal: a failure fits on one screen. Method: measure the golden screens, from `FAILED` to the end of the output. */
import { SCREEN_LINES } from '#grader/output/print-failure';
import { recordedNames, recordedScreen } from '#tools/screens/screens';

const COLUMNS = 80;

const screens = recordedNames()
  .filter((name) => !name.startsWith('exam/'))
  .map((name) => {
    const text = recordedScreen(name);
    const lines = text.slice(text.indexOf('FAILED')).trimEnd().split('\n');
    const rows = lines.reduce((sum, { length }) => sum + Math.max(1, Math.ceil(length / COLUMNS)), 0);
    return { name, text, rows };
  });

const namesOf = (some: typeof screens): string[] => some.map(({ name }) => name);

test('every golden screen shows a failure, and none cuts it off with a count of lines', () => {
  expect(namesOf(screens.filter(({ text }) => !text.includes('FAILED') || /more lines?\b/.test(text)))).toEqual([]);
});

test('at least nine of ten failures fit a standard terminal', () => {
  const tooLong = namesOf(screens.filter(({ rows }) => rows > SCREEN_LINES));
  expect(tooLong.length <= screens.length / 10 ? [] : tooLong).toEqual([]);
});

test('no failure needs more than 32 rows', () => {
  expect(namesOf(screens.filter(({ rows }) => rows > 32))).toEqual([]);
});
