/** Validates an exam that comes from a job. The student's code ran there, so it can contain anything. */
import { DETAILS_MAX, type Exam, LISTING_LINES_MAX } from '#grader/exam/exam';
import * as shapes from '#grader/shapes';
import { type Check, count, flag, isObject, oneOf, optional, text } from '#grader/shapes';
import { STEPS_MAX } from '#harness/report/story/story';

/** No list of an honest exam is nearly as long. */
const ITEMS_MAX = 200;
const CHARACTERS_MAX = 2_000_000;

function list(item: Check, max = ITEMS_MAX, min = 0): Check {
  return shapes.list(item, max, min);
}

function table(entry: Check): Check {
  return shapes.table(entry, ITEMS_MAX);
}

function fields(required: Record<string, Check>, others: Record<string, Check> = {}): Check {
  const optionals = Object.entries(others).map(([name, check]) => [name, optional(check)] as const);
  return shapes.fields({ ...required, ...Object.fromEntries(optionals) });
}

const cells = list(fields({ text }, { note: text, is: oneOf('pending', 'safe', 'lost', 'bad'), tint: count }));
const region = fields({ name: text, start: text, end: text, tint: count, facts: cells }, { log: cells, data: cells });
const state = fields(
  {},
  { title: text, standing: text, detail: text, isOff: flag, rows: table(cells), regions: list(region) },
);
const message = fields({ from: text, to: text, label: text }, { is: text });
const step = fields({ say: text }, { state: table(state), messages: list(message), fault: text, after: oneOf() });
const story = fields({
  actors: list(fields({ name: text, kind: oneOf('client', 'machine'), state })),
  steps: list(step, STEPS_MAX, 1),
});

const details = fields({ title: text, lines: list(text, DETAILS_MAX) });
const line = fields({ number: (value) => value === null || count(value), text }, { isMarked: flag });
const code = fields({ file: text, function: text, lines: list(line, LISTING_LINES_MAX, 1) });

export const KEY_PLACE = fields({ file: text, line: count, function: text, text });

/**
 * @param parts the parts that the job was asked about
 * @param files the paths of the submission's files. Default: any
 */
export function isExam(value: unknown, parts: readonly string[], files?: readonly string[]): value is Exam {
  if (fields({ kind: oneOf('none'), reason: text })(value)) return true;
  const testId: Check = (id) => text(id) && parts.some((part) => new RegExp(`^${part}/[\\w-]+$`).test(id as string));
  const change = fields({ file: files === undefined ? text : oneOf(...files), line: count, before: text, after: text });
  const run = fields({ testId, seed: count, change }, { variation: isObject });
  const key = fields(
    { answer: text, mentions: list(text, 5), property: text, rule: text, place: KEY_PLACE, run },
    { story, givens: details, report: text },
  );
  const question = (kind: string, own: Record<string, Check>): Check =>
    fields({ kind: oneOf(kind), part: oneOf(...parts), ask: text, key, ...own }, { details, givens: details });
  const questions = [question('next', { story }), question('bug', { story, code }), question('why', { code })];
  const inOrder: Check = (all) => list(isObject, 3, 3)(all) && questions.every((check, i) => check((all as [])[i]));
  return (
    fields({ kind: oneOf('questions'), questions: inOrder })(value) && JSON.stringify(value).length <= CHARACTERS_MAX
  );
}
