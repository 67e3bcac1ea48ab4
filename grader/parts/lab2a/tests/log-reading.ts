/**
 * Goal: a student can test the four functions of log.ts that elections need, before writing an election. Method: call
 * them on a few logs, and compare each result with a model that keeps the whole log.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { paper } from '#grader/parts/scenarios/references';
import { checkEqual } from '#harness/scenario/check';
import { makeEntry } from '#kit/raft/message';

import { type LogModule, LogModel, loadLogModule } from './log-model';

const TERMS = [1, 1, 2, 2, 2, 2, 3, 3];

/** A new log, a whole log, the compacted log of the lesson, and a log whose entries were all discarded. */
const LOGS = [
  { last: 0, discarded: 0 },
  { last: 8, discarded: 0 },
  { last: 8, discarded: 5 },
  { last: 8, discarded: 8 },
];

/** This early check needs no function of election.ts. `up-to-date` has the points for this work. */
export const logReading = gradedTest('lab2aa', 'log-reading', {
  title: 'lastIndex, lastTerm, termAt and isUpToDate are correct, even for a compacted log',
  points: 0,
  seeds: 1,
  references: paper('section 5.4.1'),
  docsAnchor: 'reading-the-log',
  async run(context) {
    const functions = await loadLogModule(context);
    for (const { last, discarded } of LOGS) {
      const model = new LogModel();
      model.whole = TERMS.slice(0, last).map((term, position) => makeEntry(term, position + 1));
      model.snapshotIndex = model.applied = model.committed = discarded;
      model.stable = last;
      expectReads(functions, model);
    }
  },
});

function expectReads(functions: LogModule, model: LogModel): void {
  const log = model.state();
  const entries = log.entries.map(({ index, term }) => `${index}@${term}`).join(' ');
  const discarded = `snapshotIndex ${log.snapshotIndex}, snapshotTerm ${log.snapshotTerm}`;
  const given = `A log has ${discarded} and the entries [${entries}].`;
  const expectResult = <Result extends number | boolean | undefined>(
    call: string,
    found: Result,
    expected: Result,
  ): void => checkEqual(found, expected, 'log', `${given} Expected ${call} to return`);

  expectResult('lastIndex(log)', functions.lastIndex(log), model.lastIndex);
  expectResult('lastTerm(log)', functions.lastTerm(log), model.lastTerm);
  for (let index = 0; index <= model.lastIndex + 1; index++) {
    expectResult(`termAt(log, ${index})`, functions.termAt(log, index), model.termAt(index));
  }
  for (const index of [7, 8, 9]) {
    for (const term of [2, 3, 4]) {
      const found = functions.isUpToDate(log, index, term);
      expectResult(`isUpToDate(log, ${index}, ${term})`, found, model.isUpToDate(index, term));
    }
  }
}
