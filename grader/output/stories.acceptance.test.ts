/**
 * Goal: a failure opens on the few steps that prove it, and on the line that they point to, within one screen.
 * Method: explain the failure of a mutant in this process, and print it. Most mutants also break a clause, whose line
 * replaces that of the story. So the clause is left out, unless the test is about it.
 */
import { join } from 'node:path';

import pc from 'picocolors';

import { EDITION } from '#grader/catalogue/course';
import { SUITES } from '#grader/catalogue/course-part';
import { recordOf } from '#grader/catalogue/properties';
import { testById } from '#grader/catalogue/suites';
import { injectMutant } from '#grader/mutants/inject-mutant';
import { readKnownKills } from '#grader/mutants/known-kills';
import { findMutants } from '#grader/mutants/mutants';
import { testResult } from '#grader/run/collect';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import type { TestRun } from '#grader/run/test-run';
import { runTask } from '#grader/worker/run-task';
import type { ExplainResult } from '#grader/worker/task';
import { failureView } from '#harness/report/failure-view';
import type { FailureReport, ReportEvent } from '#harness/report/report-data';
import { explainRun } from '#harness/report/story/from-trace/explain-run';
import { MESSAGES_MAX, STEPS_MAX, statesAfterSteps } from '#harness/report/story/story';
import { restored, rewordedRun } from '#harness/report/testing/reword';
import { sampleAnomaly } from '#harness/report/testing/sample-anomaly';
import { comparisonLines } from '#harness/report/text/comparison-table';
import { folderForFile } from '#harness/testing/fixtures';
import { printRawRequest, rawRequestFacts } from '#harness/trace/print-request';
import type { CheckSubject } from '#harness/verdict/subject';
import { bytesOf } from '#kit/bytes';

import { withExcerpt } from './excerpt';
import { SCREEN_LINES, printFailure } from './print-failure';
import { reportData } from './report-data';

const home = folderForFile();

const mutants = findMutants();

interface Explained {
  readonly report: FailureReport;
  readonly subject: CheckSubject | undefined;
  readonly lines: string[];
}

const reports = new Map<string, Promise<Explained>>();

function explained(id: string): Promise<Explained> {
  if (!reports.has(id)) reports.set(id, explain(id, false));
  return reports.get(id)!;
}

/** @param whole a run to explain without shrinking it. Default: the shrunk run that kills the mutant */
async function explain(id: string, withClause: boolean, whole?: { test: string; seed: number }): Promise<Explained> {
  const mutant = mutants.find((each) => each.id === id)!;
  const { parts } = select({ parts: [mutant.part] }, EDITION, SUITES);
  const copy = join(home, String(withClause), id);
  const solution = { name: 'labs', folder: join(copy, 'reference') };
  injectMutant(mutant, copy);
  const kill = whole ?? readKnownKills()[id]!;
  const [graded, seed] = [testById(kill.test, EDITION), kill.seed!];
  const folders = foldersFor(solution, parts, new Set());
  const task = { kind: 'explain', testId: graded.id, folders, seed, maxEvents: whole ? 0 : 20_000 } as const;
  const control = { beats: [0], report: () => undefined, abandoned: () => false };
  const failure = ((await runTask(task, control as never)) as ExplainResult).explained!;
  const run = {
    test: graded,
    smallestFailure: { seed, failure },
    explanation: withClause ? failure : { ...failure, checked: { clues: [], used: [] } },
    checkedCalls: withClause ? failure.checked : undefined,
    verdict: () => failure.verdict,
    figures: () => undefined,
    summary: () => ({}),
    budget: { usedSeconds: 0 },
  } as unknown as TestRun;
  const report = reportData(run, failure, undefined, { course: EDITION, solution, assumed: new Set() });
  const result = testResult(run, {
    code: { course: EDITION, solution, assumed: new Set() },
    reportOf: () => 'reports/a.html',
  });
  const style = {
    course: EDITION,
    solution: { ...solution, name: 'labs' },
    assumed: new Set<string>(),
    colors: pc.createColors(false),
    columns: 80,
  };
  return {
    report,
    subject: failure.subject,
    lines: printFailure(result, report, SCREEN_LINES, style),
  };
}

const LOST_WRITE = 'lab1/unsynced-write';

test('a write without sync is shown in memory, then lost in the crash, then missed by the read', async () => {
  const { story, clues } = (await explained(LOST_WRITE)).report;
  const crash = story.steps.findIndex(({ fault }) => fault === 'power fails');
  const memory = statesAfterSteps(story).map((states) => states.get('store 1')!.rows!['memory']?.[0]?.is);
  expect(memory.slice(crash - 1, crash + 2)).toEqual(['pending', 'lost', undefined]);
  expect(story.steps[crash - 1]!.say).toBe('Store 1 writes `x = "x2"` without sync.');
  expect(statesAfterSteps(story)[crash]!.get('store 1')!.rows!['disk']).toEqual([
    { text: 'x = "x1"', note: 'survived by chance' },
  ]);
  expect(story.steps.slice(crash + 1)).toMatchObject([
    {
      say: '`get x` returns `"x1"` instead of `"x2"`.',
      isBroken: true,
      messages: [{ label: 'get x' }, { is: 'wrong' }],
    },
  ]);
  expect(story.summary).toBe('Your code acknowledged `put x = "x2"`. After a crash, `get x` returned `"x1"`.');
  expect(story.steps.at(-1)!.state).toMatchObject({ 'client 1': { rows: { '': [{ is: 'bad' }] } } });
  const { place, excerpt, step } = clues![0]!;
  expect([place.function, step]).toEqual(['write', crash]);
  expect(excerpt!.lines[place.line - excerpt!.firstLine]).toContain('sync: false');
  expect([excerpt!.lines[0], excerpt!.lines.at(-1)]).toEqual([expect.stringContaining('async write('), '  }']);
});

test('the clause of a lost write is a step of its story, and brings its own hint', async () => {
  const { report } = await explain(LOST_WRITE, true);
  const { symptom, clause, line, actions } = failureView(report);
  expect(symptom.steps).toEqual(report.story.steps.slice(1).map((_, i) => i + 1));
  expect(symptom.steps).toContain(clause!.step);
  expect([line!.place.function, actions[0]!.text]).toEqual(['write', clause!.hint]);
});

test.each(['lab2b/conflicting-entries-not-deleted', 'lab4b/some-keys-locked'])(
  '%s: one wrong call has its clause and its own hint, and no story',
  async (id) => {
    const { symptom, clause, actions } = failureView((await explain(id, true)).report);
    expect([symptom.story, actions[0]!.text]).toEqual([undefined, clause!.hint]);
  },
);

test('a short screen keeps the election before the wrong call, and leaves out a later heartbeat', async () => {
  const { symptom } = failureView((await explain('lab2a/batch-unlimited', true)).report, { stepsMax: 4 });
  expect(symptom.steps.map((number) => symptom.story!.steps[number - 1]!.say)).toContain('Node 1 leads term 4.');
});

test.each([
  ['lab2a/previous-term-not-compared', 3],
  ['lab2a/conflict-leaves-the-rest', 2],
  ['lab2a/commit-beyond-append', 2],
])(
  '%s: the screen of a run with many faults has the wrong append, and the election of its sender',
  async (id, seed) => {
    const { report } = await explain(id, true, { test: 'lab2ab/simulated-replication', seed });
    const { symptom, clause } = failureView(report);
    const steps = symptom.steps.map((number) => report.story.steps[number - 1]!);
    const [append] = report.story.steps[clause!.step! - 1]!.messages!;
    expect(append!.label).toBe('append');
    expect(steps.map(({ say }) => say.toLowerCase())).toContainEqual(
      expect.stringMatching(`^${append!.from} .*leads term`),
    );
    expect(report.story.steps.filter(({ fault }) => fault !== undefined).length).toBeLessThanOrEqual(2);
  },
);

test.each([
  ['lab4b/conflict-by-start-timestamp', 2],
  ['lab4b/locks-overwritten', 1],
  ['lab4b/newest-value-read', 5],
])('%s: the head of the failure has the steps of the transaction, and the versions of its key', async (id, seed) => {
  const { report, subject } = await explain(id, true, { test: 'lab4b/transfers', seed });
  const story = failureView(report).symptom.story!;
  const [key, transaction] = [story.versionedKey!, subject!.transaction!];
  expect(story.steps.map(({ say }) => say)).toContainEqual(expect.stringContaining(`get ${key} at ${transaction}`));
  const versions = statesAfterSteps(story).at(-1)!.get('store 1')!.rows![`versions of ${JSON.parse(key)}`]!;
  expect(versions.at(-1)!.text).toMatch(/^"\d+" at \d+$/);
});

test('a lock appears in the step of its prewrite, even if that request has waited for a latch', async () => {
  const { story } = (await explain('lab4b/locks-overwritten', true, { test: 'lab4b/transfers', seed: 1 })).report;
  const label = `lock of ${JSON.parse(story.versionedKey!)}`;
  const owners = statesAfterSteps(story).map((states) => states.get('store 1')!.rows![label]![0]?.text);
  const prewriters = story.steps.map(({ say }) => /`prewrite of (transaction \d+)/.exec(say)?.[1]);
  expect(prewriters.filter(Boolean)).toHaveLength(2);
  expect(owners.filter((_, i) => prewriters[i])).toEqual(prewriters.filter(Boolean));
});

test('a story about two column families names them', async () => {
  const { story } = (await explained('lab1/delete-ignores-family')).report;
  expect(story.steps.at(-1)!.say).toBe('`get lock/"key"` returns `"in lock"` instead of nothing.');
});

test('a wrong log follows the ready that the call got, and is compared from the last right entry on', async () => {
  const { story } = (await explained('lab2b/conflicting-entries-not-deleted')).report;
  expect(story.steps.at(-2)!.say).toMatch(/^`handleReadies` gets `to persist: 4@3; /);
  expect(story.comparison).toEqual([
    { label: '4', expected: '4@3', yours: '4@3' },
    { label: '5', expected: 'none', yours: '5@1' },
    { label: '6', expected: 'none', yours: '6@1' },
  ]);
});

test('a wrong answer to a command follows the call that has proposed it', async () => {
  const { story } = (await explained('lab2b/answered-before-written')).report;
  expect(story.steps[0]!.say).toBe('The test calls `proposeCommand put "1"="v"`.');
  expect(story.comparison).toEqual([{ label: 'answer', expected: 'no answer', yours: 'done' }]);
});

test('a story has the entry that was replaced, and the healing of the partition', () => {
  const event = (at: number, kind: string, data: object): ReportEvent =>
    ({ at, actor: 'store 1', kind, data }) as ReportEvent;
  const { story } = explainRun({
    verdict: 'violation',
    property: 'log',
    topic: 'log',
    message: 'Wrong.',
    subject: { actors: ['store 1'], index: 2 },
    faults: [{ label: 'store 1 is cut off', kind: 'partition', actors: ['store 1'], fromMicros: 15, toMicros: 45 }],
    illegalOperations: [],
    events: [[1], [1, 1], [1, 1, 1], [1, 1, 1, 1], [1, 2]].flatMap((terms, i) => [
      event(10 * (i + 1), 'call', { what: `call ${i + 1}` }),
      event(10 * (i + 1), 'state', { log: terms.join(), logFacts: { entries: terms.map((term, j) => [j + 1, term]) } }),
    ]),
  });
  expect(story.steps.map(({ say }) => /call \d|cut off|heals|Wrong/.exec(say)?.[0])).toEqual([
    'cut off',
    'call 2',
    'call 4',
    'heals',
    'call 5',
    'Wrong',
  ]);
});

test('a call and a result that have only descriptions are told with these', () => {
  const { story } = explainRun({
    verdict: 'violation',
    property: 'log',
    topic: 'log',
    message: 'Wrong.',
    faults: [],
    illegalOperations: [],
    events: [
      { at: 1, actor: 'cache', kind: 'call', data: { what: 'evict "a"' } },
      { at: 1, actor: 'cache', kind: 'result', data: { what: 'it is gone' } },
    ],
  });
  expect(story.steps.map(({ say }) => say)).toEqual(['The test calls `evict "a"`: it is gone.', 'Wrong.']);
});

test('a run that is stuck says who waits for what, and which store is down', () => {
  const at = (actor: string, kind: string, data = {}) => ({ at: 1, actor, kind, data }) as ReportEvent;
  const invoke = (actor: string, operation: number, verb: 'get' | 'put', key: string, value?: Uint8Array) => {
    const raw = { verb, key: bytesOf(key), value };
    return at(actor, 'invoke', { operation, what: printRawRequest(raw), request: rawRequestFacts(raw) });
  };
  const { story } = explainRun({
    verdict: 'stuck',
    property: 'liveness',
    topic: undefined,
    message: 'No event is left.',
    faults: [],
    illegalOperations: [],
    events: [
      invoke('client 1', 1, 'get', 'a'),
      at('client 1', 'return', { operation: 1, outcome: 'answered', result: 'notFound' }),
      at('store 2', 'crash'),
      invoke('client 2', 1, 'put', 'a', bytesOf('1')),
      invoke('client 1', 2, 'get', 'b'),
    ],
  });
  expect(story.steps.map(({ say }) => say).slice(-4)).toEqual([
    'Store 2 loses power.',
    'Client 2 calls `put a = "1"`, and waits.',
    'Client 1 calls `get b`, and waits.',
    'No event is left.',
  ]);
});

test('the picture of a transaction has the versions of its key', async () => {
  const { story } = (await explained('lab4b/committed-at-start')).report;
  expect(statesAfterSteps(story).at(-1)!.get('store 1')!.rows).toMatchObject({
    'lock of a': [],
    'versions of a': [{ text: '"new" at 7' }],
  });
});

test('a lost update is told in the order of the timestamps: both read, then both commit', () => {
  const failure = { verdict: 'violation', property: 'snapshot isolation', topic: undefined, message: '' } as const;
  const { story } = explainRun({ ...failure, events: [], faults: [], illegalOperations: [], anomaly: sampleAnomaly() });
  expect(story.steps.map(({ say }) => /starts|commits|Lost update/.exec(say)?.[0]).slice(-5)).toEqual([
    'starts',
    'starts',
    'commits',
    'commits',
    'Lost update',
  ]);
});

test('a report has the headline of the violated property', async () => {
  expect((await explained(LOST_WRITE)).report.headline).toBe('A saved write must survive a crash.');
});

const FACTS = [
  [LOST_WRITE, 'write', 'This line made the write without sync.'],
  ['lab2b/unsynced-batch', 'handleReadies', 'This line made the write without sync.'],
  ['lab2b/write-not-awaited', 'handleReadies', 'This line sent the vote before the write was complete.'],
];

test.each(FACTS)('the fact of %s is in %s', async (id, name, claim) => {
  expect((await explained(id)).report.clues).toMatchObject([{ kind: 'fact', claim, place: { function: name } }]);
});

/** In each of these runs, correct code makes the last write or sends the last message. */
const UNMARKED = [
  'lab1/delete-ignores-family',
  'lab2a/up-to-date-strictly',
  'lab2b/conflicting-entries-not-deleted',
  'lab2b/hard-state-reset-by-entries',
  'lab2c/conf-state-not-restored',
  'lab3b/region-of-first-check',
  'lab4b/some-keys-locked',
];

test.each(UNMARKED)('%s has no mark, because the run does not show which line is wrong', async (id) => {
  expect((await explained(id)).report.clues).toEqual([]);
});

const ALL = [...FACTS.map(([id]) => id!), ...UNMARKED, 'lab1/cache-filled-by-slow-get'];

test.each(ALL)('rewording the message of %s changes only the sentence that displays it', async (id) => {
  const { report, subject } = await explained(id);
  const explain = (message: string): unknown => {
    const events = report.events.map((event) =>
      event.actor === 'world' ? ({ ...event, data: { ...event.data, message } } as ReportEvent) : event,
    );
    const { story, clues } = explainRun({
      ...report,
      topic: recordOf(report.property).topic,
      subject,
      events,
      message,
    });
    return {
      ...story,
      clues,
      steps: story.steps.map(({ say, ...step }) => (step.isBroken === true ? step : { say, ...step })),
    };
  };
  const misleading =
    'get "1" by client 2 returned "x". Expected nothing: the commit index of node 3, store 3, term, ready.';
  expect([explain(''), explain(misleading)]).toEqual([explain(report.message), explain(report.message)]);
});

const OF_OTHER_LABS = [
  'lab2c/first-key-kept',
  'lab3a/removed-leader-leads-on',
  'lab3b/split-at-start-key',
  'lab4a/lock-written-without-async-commit',
  'lab4b/committed-at-start',
  'lab5a/yes-with-own-term',
];

test.each([...ALL, ...OF_OTHER_LABS])(
  'rewording all descriptions in the run of %s changes no step, state or mark',
  async (id) => {
    const { report, subject } = await explained(id);
    const run = { ...report, topic: recordOf(report.property).topic, subject };
    expect(explainRun(rewordedRun(run)).story).not.toEqual(explainRun(run).story);
    expect(restored(explainRun(rewordedRun(run)))).toEqual(restored(explainRun(run)));
  },
);

test('in lab5, a fake message is told as a message that the node receives', async () => {
  const { steps } = (await explained('lab5a/yes-with-own-term')).report.story;
  expect(steps.at(-2)!.say).toMatch(/^Node \d+ receives `pre-vote\b.*` from node \d+, and answers /);
});

test.each(ALL)('the failure of %s has a short story, and fits on one screen beside its table', async (id) => {
  const { report, lines } = await explained(id);
  const { steps } = report.story;
  expect(steps.length).toBeLessThanOrEqual(STEPS_MAX);
  expect(steps.filter(({ isBroken }) => isBroken)).toEqual([steps.at(-1)]);
  expect(steps.filter(({ messages = [] }) => messages.length > MESSAGES_MAX)).toEqual([]);
  const table = new Set(comparisonLines(report.story.comparison ?? [], 80));
  expect(lines.filter((line) => !table.has(line)).length).toBeLessThanOrEqual(SCREEN_LINES);
  // The path of the temporary folder may be too long for a line.
  expect(lines.filter((line) => line.length > 80 && !line.includes(home))).toEqual([]);
});

test('a clue shows no file outside of the solution, whatever a worker names', () => {
  const clue = { kind: 'fact', claim: '', place: { file: __filename, line: 1, function: '' } } as const;
  expect(withExcerpt(clue, home).excerpt).toBeUndefined();
  expect(withExcerpt(clue, __dirname).excerpt).toMatchObject({ firstLine: 1 });
});

test.each(['entries-written-again-when-applied', 'idle-apply-state-written', 'raft-state-written-when-applied'])(
  'the story of a needless write ends with the call that has made it, although the test has continued: %s',
  async (name) => {
    const { report, subject } = await explained(`lab2b/${name}`);
    const lastCall = report.events.slice(report.story.steps.at(-2)!.event);
    expect(lastCall.filter(({ kind }) => kind === 'call')).toHaveLength(1);
    expect(lastCall.flatMap(({ kind, data }) => (kind === 'write' ? data.number : []))).toContain(subject?.writeNumber);
  },
);
