import { readFileSync } from 'node:fs';

import type { TestOrigin } from '#grader/catalogue/graded-test';
import { runScenario } from '#harness/scenario/run-scenario';

import { placeInTest } from './place-in-test';
import { FAILING_CASES, SOURCE_FILE } from './testing/failing-cases';

const code = { instance: () => ({ load: () => undefined as never }) };
const source = readFileSync(SOURCE_FILE, 'utf8');

/** Makes the sample file count as the source of tests, although it is not in the folder of a part. */
const origin: TestOrigin = {
  files: { public: ['cases.ts'], hidden: [], sources: { 'cases.ts': source } },
  path: 'cases.ts',
  isHidden: false,
  place: () => undefined,
  placeOf: ({ file, line }) => (file === SOURCE_FILE ? `cases.ts:${line}` : undefined),
  codeOf: () => undefined,
};

test.each(Object.entries(FAILING_CASES))(
  'a failure names its case, and the line in that case: %s',
  async (name, test) => {
    const run = await runScenario(test, { seed: 1, code, keepEvents: true });
    const { line } = placeInTest({ ...test, origin }, run.origin!)!;
    expect([run.origin!.case!.title, source.split('\n')[line - 1]!.split('// ')[1]]).toEqual([name, name]);
  },
);
