import { VERSION } from '#grader/version';
import type { ClassResults, SubmissionFailure, SubmissionResult, SubmissionTest } from '#teach/class/results';

const pass = (id: string, earned: number): SubmissionTest => ({
  id,
  verdict: 'pass',
  earned,
  seedsRun: 5,
  events: 1_200,
  traceHash: '0123456789abcdef',
});

const fail = (id: string, failure: SubmissionFailure): SubmissionTest => ({
  ...pass(id, 0),
  verdict: 'violation',
  seedsRun: 2,
  failure,
});

const lostWrite: SubmissionFailure = {
  seed: 2,
  rule: 'durability',
  message: 'rawGet("a") returned nothing after a crash, but rawPut("a", "1") was acknowledged.',
  unsafe: true,
  replay: 'npx typekv grade lab1 --test crash --seed 2',
  docs: 'docs/lab1.md#durability',
  report: 'submissions/ben/reports/lab1-crash-2.html',
};

const submission = (key: string, about: Partial<SubmissionResult>): SubmissionResult => ({
  key,
  name: key,
  source: `${key}.zip`,
  state: 'graded',
  reason: null,
  notes: [],
  earned: 0,
  filesHash: key.repeat(64).slice(0, 64),
  folder: `submissions/${key}`,
  tests: [],
  ...about,
});

/**
 * A small class with a submission in every state. Its names and messages include HTML markup, a spreadsheet formula and
 * a terminal control sequence.
 */
export const sampleClass: ClassResults = {
  schema: 1,
  version: VERSION,
  account: [],
  options: { parts: ['lab1'], assumed: [], seeds: 5, seedBase: 1 },
  possible: 20,
  tests: [
    {
      id: 'lab1/put-then-get',
      part: 'lab1',
      name: 'A value that was put is returned',
      points: 5,
      references: 'Tanenbaum and van Steen',
    },
    {
      id: 'lab1/crash',
      part: 'lab1',
      name: 'An acknowledged write survives a crash',
      points: 15,
      references: 'Gray and Reuter (1992)',
    },
  ],
  submissions: [
    submission('ada', {
      name: 'Ada Çelik',
      earned: 20,
      typeErrors: [],
      tests: [pass('lab1/put-then-get', 5), pass('lab1/crash', 15)],
    }),
    submission('ben', {
      name: '=1+1',
      earned: 5,
      typeErrors: Array(4).fill('labs/lab1/raw-api.ts(3,1): error TS2322: <b>'),
      tests: [pass('lab1/put-then-get', 5), fail('lab1/crash', lostWrite)],
    }),
    submission('b-i-b', {
      name: '<i>b</i>',
      notes: ['The file lab1/raw-api.ts is missing.'],
      tests: ['lab1/put-then-get', 'lab1/crash'].map((id) =>
        fail(id, {
          ...lostWrite,
          rule: 'does not load',
          unsafe: false,
          message: '\u001b[31m<script>alert(1)</script>',
          report: null,
        }),
      ),
    }),
    submission('eva', { state: 'unreadable', reason: 'The archive is damaged.', filesHash: null }),
    submission('finn', { state: 'no verdict', reason: 'The grade took more than 30 minutes.' }),
  ],
};
