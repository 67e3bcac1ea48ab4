/**
 * Goal: whenever `term` runs, each score is right or is reported as open, and a last grade settles everything. Method:
 * random terms, in which uploads, grades and changes of the course file alternate, are compared with a simple model.
 */
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import * as fc from 'fast-check';

import type { ClassResults } from '#teach/class/results';

import { PlayedTerm, type TermEvent, reasonFor } from './testing/played-term';
import { ASSIGNMENTS, type Decision, type Name, PEOPLE, POSSIBLE } from './testing/term-model';

const assignment = fc.constantFrom(...ASSIGNMENTS);
const name = fc.constantFrom(...PEOPLE);
const work = fc.constantFrom('complete', 'half', 'broken', 'stubs');
const decision = fc.constantFrom<Decision>(
  {},
  { extensionDays: 1 },
  { extensionDays: 9 },
  { extensionDays: 20 },
  { add: 3 },
  { add: -12 },
  { score: 0 },
  { excusedIn: 'course file' },
  { excusedIn: 'gradebook' },
  { inGradebook: 0 },
  { inGradebook: 7 },
);
const handIn = fc.record({ kind: fc.constant('hand in'), assignment, name, work });
const wait = fc.record({ kind: fc.constant('wait'), days: fc.integer({ min: 1, max: 3 }) });
const event: fc.Arbitrary<TermEvent> = fc.oneof(
  { weight: 6, arbitrary: handIn },
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('decide'), assignment, name, decision }) },
  { weight: 3, arbitrary: wait },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('grade'), assignment }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('withdraw'), name }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('move deadline'), assignment }) },
);
const terms = fc.record({
  budgetDays: fc.constantFrom(0, 2),
  seedBaseOfDan: fc.constantFrom(1, 1, 500),
  beginning: fc.array(fc.oneof({ weight: 2, arbitrary: handIn }, wait), { minLength: 10, maxLength: 14 }),
  events: fc.array(event, { minLength: 8, maxLength: 14 }),
});

const GRADE_ALL = ASSIGNMENTS.map((each): TermEvent => ({ kind: 'grade', assignment: each }));
const LINE = '../grades --course ../course.yml --roster ../roster.csv --out ../term';

test('in a term whose course file changes between runs, each score is that of the model, or is open', async () => {
  const property = fc.property(terms, async ({ budgetDays, seedBaseOfDan, beginning, events }) => {
    const played = new PlayedTerm(budgetDays, seedBaseOfDan);
    const clock = jest.spyOn(Date, 'now').mockImplementation(() => played.now);
    try {
      for (const each of [...beginning, ...GRADE_ALL]) await played.play(each);
      for (const each of events) {
        await played.play(each);
        if (played.hasResults && each.kind !== 'wait') checkMeanwhile(played);
      }
      for (const each of [{ kind: 'wait', days: 40 } as const, ...GRADE_ALL]) await played.play(each);
      if (played.hasResults) checkAtEnd(played);
    } finally {
      clock.mockRestore();
      played.remove();
    }
  });
  await fc.assert(property, { seed: 1, numRuns: Number(process.env['SEEDS'] ?? 25), endOnFailure: true });
});

/** The field of a person in some column of `term.csv`. */
function fieldOf(run: ReturnType<PlayedTerm['term']>, person: Name, column: string): string {
  const line = run.cells(column).find((each) => each.startsWith(`${person},`))!;
  return line.slice(person.length + 1);
}

function checkMeanwhile(played: PlayedTerm): void {
  const { model } = played;
  const run = played.term(LINE);
  for (const person of PEOPLE.filter((each) => !model.withdrawn.has(each)))
    for (const [i, each] of ASSIGNMENTS.entries()) {
      const isOpen = fieldOf(run, person, 'unsettled').includes(`${each}: `);
      if (!isOpen) assert.equal(fieldOf(run, person, each), model.cells(person)[i], `${person} in ${each}`);
      // What an open cell spends of the budget is not final, so the later cells are not compared.
      else if (model.budgetDays > 0) break;
    }
}

function checkAtEnd(played: PlayedTerm): void {
  const { model } = played;
  const enrolled = PEOPLE.filter((person) => !model.withdrawn.has(person));
  // Without a folder, it is not known what the first assignment has spent of the budget.
  if (!ASSIGNMENTS.every((each) => PEOPLE.some((person) => model.uploadsOf(each, person).length > 0))) return;
  const run = confirmAll(played);
  for (const person of enrolled) {
    const cells = model.cells(person, true);
    const counting = cells.filter((cell) => cell !== 'EX');
    const total =
      counting.length === 0 || counting.includes('') ? '' : `${counting.reduce((sum, cell) => sum + +cell, 0)}`;
    const found = [...ASSIGNMENTS, 'total', 'total out of'].map((column) => fieldOf(run, person, column));
    assert.deepEqual(found, [...cells, total, `${counting.length * POSSIBLE || ''}`], person);
  }
  const hasGap = enrolled.some((person) => model.cells(person, true).includes(''));
  assert.equal(run.exitCode, hasGap ? 1 : 0);
  checkFiles(played);
}

/**
 * The doubtful scores are exactly the zeros on work, and those with other seeds. The list of missing work is that of
 * the model. None of these is in a file to import.
 */
function confirmAll(played: PlayedTerm): ReturnType<PlayedTerm['term']> {
  const { model } = played;
  const first = played.term(LINE);
  for (const each of ASSIGNMENTS) {
    const reasonOf = (person: Name): string =>
      fieldOf(first, person, 'unsettled')
        .split(/(?=\b[ab]: )/)
        .find((text) => text.startsWith(`${each}: `)) ?? '';
    const tested = PEOPLE.filter((person) => {
      const { excusedIn, score } = model.decision(each, person);
      const isDecided = model.withdrawn.has(person) || (excusedIn ?? score) !== undefined;
      return model.uploadsOf(each, person).length > 0 && !isDecided;
    });
    const isMixed = played.seedBaseOfDan !== 1 && tested.includes('dan') && tested.length > 1;
    const mixed = PEOPLE.filter((person) => reasonOf(person).includes('Grade one of them again'));
    const listed = PEOPLE.filter((person) => reasonOf(person).includes('The score is'));
    const expected = PEOPLE.filter((person) => model.hasZeroOnWork(each, person) || mixed.includes(person));
    const isWaiting = PEOPLE.some((person) => reasonOf(person).includes('Settle the earlier'));
    if (!isWaiting) assert.deepEqual([listed, mixed.length > 0], [expected, isMixed], first.output);
    assert.ok(listed.length === 0 || first.exitCode === 1);
    const missing = PEOPLE.filter((person) => reasonOf(person).includes('The download must have been made after'));
    assert.deepEqual(
      missing,
      PEOPLE.filter((person) => model.isListed(each, person)),
      first.output,
    );
    assert.ok(importedIn(played, each).every(([person]) => ![...listed, ...missing].includes(person as Name)));
  }
  // A score that depends on the late budget is listed only when the earlier assignment is confirmed.
  played.confirm(first.output);
  played.confirm(played.term(LINE).output);
  return played.term(LINE);
}

/** The name and the grade in each row of an assignment's file to import. */
function importedIn(played: PlayedTerm, assignment: string): string[][] {
  const file = `term/import/${assignment}/import-blackboard.csv`;
  if (!existsSync(join(played.path, file))) return [];
  return [...played.text(file).matchAll(/"([a-z]+)","([\d.]+)"/g)].map((match) => match.slice(1));
}

/** The files to import have the scores of the model, and a reason is on no page but that of its student. */
function checkFiles(played: PlayedTerm): void {
  const { model, path } = played;
  for (const [i, each] of ASSIGNMENTS.entries()) {
    const graded = PEOPLE.filter((person) => !model.withdrawn.has(person) && /\d/.test(model.cells(person, true)[i]!));
    const expected = graded.map((person) => `${person} ${model.cells(person, true)[i]}`);
    assert.deepEqual(
      importedIn(played, each).map((row) => row.join(' ')),
      expected,
    );
    assert.ok(!played.text('term/students/ada.html').includes(reasonFor(each, 'bob')));
    assert.ok(!played.text('term/students/bob.html').includes(reasonFor(each, 'ada')));
  }
  for (const folder of readdirSync(join(path, 'grades'))) {
    const { submissions } = JSON.parse(played.text(`grades/${folder}/class.json`)) as ClassResults;
    const groups = submissions.filter(({ people = [] }) => people.length > 1);
    assert.doesNotMatch(JSON.stringify(groups), /Private matter/);
  }
}
