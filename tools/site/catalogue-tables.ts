import { EDITION } from '#grader/catalogue/course';
import { type GradedTest, settingsOf } from '#grader/catalogue/graded-test';
import { suiteOf, testsWithEarlyChecks } from '#grader/catalogue/suites';
import { definitionOf } from '#grader/catalogue/test-place';
import { escapeMarkup } from '#harness/report/story/html/escape';
import type { SettingValue } from '#harness/scenario/settings';
import { COURSE_PARTS, PARTS, type Part } from '#kit/parts';
import { cell, codeCell, htmlTable, numberCell } from '#teach/markdown/html-table';
import { pointsOf, testsTable } from '#teach/markdown/tests-table';

export function gradedTestsTable(part: string): string {
  return testsTable(part, testsOf(part), { fileOf: (test) => definitionOf(test)!.file });
}

/** The settings that the tests of a part draw, with all values that any of them draws. */
export function settingsTable(part: string): string {
  const settings = testsOf(part).flatMap(settingsOf);
  const rows = [...new Set(settings.map(({ name }) => name))].map((name) => {
    const named = settings.filter((setting) => setting.name === name);
    const [defaults, values] = [named.map((setting) => setting.default), named.flatMap((setting) => setting.values)];
    const list = (all: readonly SettingValue[]): string =>
      cell([...new Set(all)].sort((left, right) => Number(left) - Number(right)).join(', '));
    const drawn = named[0]!.isLogarithmic ? cell(`1 to ${Math.max(...values.map(Number))}`) : list(values);
    return [codeCell(name), cell(escapeMarkup(named[0]!.meaning)), list(defaults), drawn];
  });
  return htmlTable({ label: `Settings of ${part}`, columns: ['Setting', 'Meaning', 'Default', 'Drawn values'], rows });
}

/**
 * A table of the course's parts with their points. With the argument `optional`, it lists the optional parts instead.
 * Its links are relative to `docs/`.
 */
export function partsTable([kind]: readonly string[]): string {
  const parts = kind === 'optional' ? PARTS.filter((part) => part.optional === true) : COURSE_PARTS;
  return htmlTable({
    label: kind === 'optional' ? 'Optional parts' : 'Parts',
    columns: ['Part', 'Title', 'Tests', 'Points'],
    rows: parts.map(partRow),
  });
}

function partRow({ name, title, page }: Part): string[] {
  const tests = testsOf(name);
  return [
    cell(`<a href="${page}.html">${escapeMarkup(name)}</a>`),
    cell(escapeMarkup(title)),
    numberCell(tests.length),
    numberCell(pointsOf(tests)),
  ];
}

/** The fields of a part's tests that the playground's tasks need. */
export function listTests(part: string): readonly Pick<GradedTest, 'id' | 'title' | 'kind'>[] {
  return testsWithEarlyChecks({ name: part }, EDITION).map(({ id, title, kind }) => ({ id, title, kind }));
}

/** Loads a suite only when a table needs it, because `parts --check` imports this file while one may be missing. */
function testsOf(part: string): readonly GradedTest[] {
  const suite = PARTS.filter(({ name }) => name === part).flatMap(({ folder }) => suiteOf(folder));
  return suite.filter((test) => test.part === part);
}
