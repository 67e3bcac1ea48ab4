import { basename } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { editedPaths } from '#grader/mutants/edits';
import { findMutants } from '#grader/mutants/mutants';
import { taskOfTest, tasksOn } from '#grader/next/task-order';
import { select } from '#grader/run/plan/plan';

import { tasksOfCourse } from './tasks';

const { parts, tests } = select({ parts: ['lab1', 'lab2', 'lab3', 'lab4'], includesEarlyChecks: true }, EDITION);
const mutants = findMutants();

test('a task with only early checks prepares the next task that has points', () => {
  const ofPart = tasksOfCourse(parts, tests, EDITION).filter(({ part }) => part.name === 'lab2b');
  const third = 'lab2b, Task 3: handling readies';
  expect(ofPart.slice(0, 3).map(({ prepares }) => prepares?.title)).toEqual([third, third, undefined]);
});

test('if a later task of its part kills a mutant in the file of a task, that task says what is tested later', () => {
  const silent = tasksOfCourse(parts, tests, EDITION).filter(({ part, tests: [first], testedLater }) => {
    if (testedLater !== undefined) return false;
    const position = taskOfTest(first!.test.id, EDITION);
    const sections = tasksOn(part.readPage());
    const names = (at: number, file: string): boolean => sections[at]!.opening.some(({ code }) => code.includes(file));
    return mutants.some(({ kill, edits }) => {
      if (kill?.test.startsWith(`${part.name}/`) !== true) return false;
      const [file, killer] = [basename(editedPaths(edits)[0]!), taskOfTest(kill.test, EDITION)];
      // If the killer's task also works on this file, the mutant may be in one of its functions.
      return killer > position && names(position, file) && !names(killer, file);
    });
  });
  expect(silent.map(({ title }) => title)).toEqual([]);
});
