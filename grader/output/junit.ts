import { whyWithheld } from '#grader/run/gates';
import type { GradeResults, PartResult, TestResult } from '#grader/run/results';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { withDocsCommands } from '#harness/report/what-to-read';

/** The results as JUnit XML: one suite per part, one case per graded test. */
export function junit(results: GradeResults): string {
  const suites = results.parts.map(suite).join('');
  return (
    `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="typekv" time="${results.wallSeconds}">\n` +
    `${suites}</testsuites>\n`
  );
}

function suite(part: PartResult): string {
  const count = (element: string): number =>
    part.tests.filter((test) => test.failure !== undefined && elementOf(test) === element).length;
  const counts = `tests="${part.tests.length}" failures="${count('failure')}" errors="${count('error')}"`;
  const cases = part.tests.map(testCase).join('');
  return `  <testsuite name="${escapeMarkup(part.part)}" ${counts}>\n${cases}  </testsuite>\n`;
}

/** Chooses the JUnit element: `failure` if the solution lost the points, `error` if the test reached no verdict. */
function elementOf({ verdict }: TestResult): 'failure' | 'error' {
  return verdict === 'unknown' ? 'error' : 'failure';
}

function testCase(test: TestResult): string {
  const { id, name, failure, points, withheldBy } = test;
  const open =
    `    <testcase classname="${escapeMarkup(id.split('/')[0]!)}" ` +
    `name="${escapeMarkup(`${name} [${points} points]`)}"`;
  if (withheldBy !== undefined)
    return `${open}>\n      <system-out>${escapeMarkup(whyWithheld(withheldBy))}</system-out>\n    </testcase>\n`;
  if (failure === undefined) return `${open}/>\n`;
  const text = `${failure.message}\n${failure.replay}\n${withDocsCommands(failure.docs)}`;
  const element = elementOf(test);
  const attributes = `type="${escapeMarkup(failure.rule)}" message="${escapeMarkup(failure.message.split('\n')[0]!)}"`;
  return `${open}>\n      <${element} ${attributes}>${escapeMarkup(text)}</${element}>\n    </testcase>\n`;
}
