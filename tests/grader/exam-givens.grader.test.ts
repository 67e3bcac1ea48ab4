/**
 * Goal: a sheet shows what its answer depends on, but not the answer, and the key is about the changed line.
 * Method: change one line of the reference, and read what the questions about that change would print.
 */
import { EDITION } from '#grader/catalogue/course';
import { ANSWERS_AFTER_WRITE } from '#grader/diagnosis/contracts/exam-notes';
import type { FindBugQuestion, Key, NextStepQuestion } from '#grader/exam/exam';
import { type Case, casesOf, passedRuns } from '#grader/exam/find-cases';
import { changedExcerpt, markedExcerpt } from '#grader/exam/listing';
import { mutationsOf } from '#grader/exam/mutations';
import { findBugQuestion, nextStepQuestion, whyLineQuestion } from '#grader/exam/questions';
import { sourcesOf } from '#grader/exam/source';
import { Trials } from '#grader/exam/trials';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { withoutDetails } from '#harness/report/story/from-trace/violation';

let pool: GradePool;
beforeAll(() => void (pool = makePool(1)));
afterAll(() => pool.close());

function textOf(question: NextStepQuestion | FindBugQuestion): string {
  const details = [question.details, question.kind === 'bug' ? question.givens : undefined];
  const lines = details.flatMap((each) => each?.lines ?? []);
  return [question.ask, ...question.story.steps.map(({ say }) => say), ...lines].join('\n');
}

/** The first change of `code` that the test finds. If `to` is given, the change must put it in the code's place. */
async function caseFor(test: string, code: RegExp, to = /(?:)/, TrialsClass = Trials): Promise<Case> {
  const selection = select({ parts: [], test }, EDITION);
  const part = selection.parts.find(({ name }) => test.startsWith(`${name}/`))!;
  const folders = foldersFor(findSolution('reference', EDITION), selection.parts, selection.assumed);
  const trials = new TrialsClass(pool, folders, part, EDITION);
  const runs = await passedRuns(trials, selection.tests);
  for (const mutation of sourcesOf(part, folders).flatMap(mutationsOf)) {
    const [found] = code.test(mutation.from) && to.test(mutation.to) ? await casesOf(trials, mutation, runs) : [];
    if (found !== undefined) return found;
  }
  throw new Error(`${test} finds no change of ${code}`);
}

/** The texts of "What happens next?" and "Find the bug". */
async function sheetsFor(test: string, code: RegExp): Promise<{ next: string | undefined; bug: string }> {
  const found = await caseFor(test, code);
  return {
    next: found.scene.question && textOf(nextStepQuestion(found)),
    bug: textOf(findBugQuestion(found, changedExcerpt(found.mutation, [], 0))),
  };
}

async function keyFor(test: string, code: RegExp, to?: RegExp): Promise<Key> {
  const found = await caseFor(test, code, to);
  return whyLineQuestion(found, markedExcerpt(found.mutation, [])).key;
}

test.each([
  ['the term of a command', 'lab2b/overwritten-proposal', /^if .*isStale/, /with term 1 in its header/],
  ['the peers of a region', 'lab3b/propose-split', /^if .*splitKey/, /71 on 1, 72 on 2/],
  ['the records of a key', 'lab4a/deletes-are-versions', /Kind.Put \|\|/, /in transaction \d.*Delete by \d/],
  ['the age of a lock', 'lab4c/expired-lock', /&& !isExpired/, /TTL of \d+ ms, and is \d+ ms old/],
])('a sheet about a clause shows %s, and not what the clause or the test says', async (_, test, code, shown) => {
  const { next, bug } = await sheetsFor(test, code);
  for (const text of [next, bug]) {
    expect(text).toMatch(shown);
    expect(text).not.toMatch(/did not|wrongly|Expected/);
  }
});

test.each([
  ['what a fake would return', 'lab3b/propose-split', /^if .*newPeerIds/, /raft.propose returns \d/],
  ['the peers of a region', 'lab3b/propose-split', /^if .*newPeerIds/, /peers 71 on store 1/],
])('a sheet about a step of a trace shows %s', async (_, test, code, shown) => {
  const { next, bug } = await sheetsFor(test, code);
  expect(bug).toMatch(shown);
  expect(next).toMatch(shown);
});

test('nobody is asked to predict a call whose clause has no question', async () => {
  expect((await sheetsFor('lab2b/no-needless-write', /^await engine.write.*\)$/)).next).toBeUndefined();
});

test('a key names the harm of its own change, and not that of the opposite change', async () => {
  const lax = await caseFor('lab4b/get-locked', /^if .*lock.startTimestamp <= version/, /^$/);
  const strict = await caseFor('lab4b/get-locked', /&& lock.startTimestamp <= version/, /^lock !== undefined$/);
  expect(lax.failure.property).toBe(strict.failure.property);
  expect(lax.note?.harm).toMatch(/misses a write/);
  expect(strict.note?.harm).toMatch(/Readers wait/);
});

test('a key about a missing await has the rule and the harm of that line, not those of the test', async () => {
  const { property, mentions } = await keyFor('lab1/delete', /^await storage.write.*'delete'/, /^storage/);
  expect(property).not.toBe('durability');
  expect(mentions.slice(1)).toEqual([
    `The rule. ${ANSWERS_AFTER_WRITE.rule}`,
    `The harm. ${ANSWERS_AFTER_WRITE.harm} Accept any other harm that follows from the change.`,
  ]);
});

test.each([
  ['whose clause can be broken in several ways', 'lab4c/expired-lock', /&& !isExpired/],
  ['that breaks no clause with a note', 'lab3b/propose-split', /^if .*newPeerIds/],
])('the key about a change %s has the message of the run instead of a harm', async (_, test, code) => {
  const found = await caseFor(test, code);
  const { mentions, report } = whyLineQuestion(found, markedExcerpt(found.mutation, [])).key;
  expect(mentions.at(-1)).toBe(
    `The harm. Accept any harm that follows from the change. In this run, it violates \`${found.failure.property}\`.`,
  );
  expect(report).toBe(withoutDetails(found.failure.message));
});

test('no question is about a call that gets a node in an impossible state', async () => {
  class ImpossibleTrials extends Trials {
    override async explain(...args: Parameters<Trials['explain']>) {
      const result = await super.explain(...args);
      const note = result?.explained?.checked.examNote;
      if (note !== undefined) Object.assign(note, { isPossible: false });
      return result;
    }
  }
  const change = ['lab2ac/ready-with-snapshot', /^Math.max\(.*applied/, /^lastApplied/] as const;
  expect((await caseFor(...change)).note).toMatchObject({ isPossible: true });
  await expect(caseFor(...change, ImpossibleTrials)).rejects.toThrow(/finds no change/);
});

test('a sheet about a call says that a snapshot is pending', async () => {
  const { bug } = await sheetsFor('lab2ac/ready-with-snapshot', /&& done.snapshot === state.pendingSnapshot/);
  expect(bug).toMatch(/pending snapshot: as of 10@3\n.*snapshot of the ready: as of 10@3/);
});
