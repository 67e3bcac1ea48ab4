/** Checks that the page of a part has its layers: see "The page of a part" in tools/site/README.md. */
import type { Finding } from '#cli/checkout';
import type { GradedTest } from '#grader/catalogue/graded-test';

const CONTRACT = '## The contract';
const HINTS = '## Hints';
const QUESTIONS = '## Questions about what you built';

const ANSWERS_MIN = 3;
const ANSWERS_MAX = 5;

/** Finds what a page lacks. Each problem continues a sentence that begins with the page's name. */
export function missingLayers(
  page: string,
  tests: readonly Pick<GradedTest, 'id' | 'docsAnchor'>[],
): readonly Omit<Finding, 'where'>[] {
  const [contract, hints, questions] = [CONTRACT, HINTS, QUESTIONS].map((heading) =>
    page.indexOf(`\n${heading}\n`),
  ) as [number, number, number];
  if (!(0 <= contract && contract < hints && hints < questions))
    return [{ problem: 'lacks a layer', action: `add "${CONTRACT}", "${HINTS}" and "${QUESTIONS}", in this order` }];
  const findings: Omit<Finding, 'where'>[] = [];
  if (!/^<!-- generated: simulation /m.test(page.slice(0, contract)))
    findings.push({
      problem: 'has no figure in its lesson',
      action: 'add a block "<!-- generated: simulation NAME -->"',
    });
  const answers = page.slice(questions).match(/^ *<details class="answer">/gm)?.length ?? 0;
  if (answers < ANSWERS_MIN || answers > ANSWERS_MAX) {
    const action = `write ${ANSWERS_MIN} to ${ANSWERS_MAX} questions, each with a block <details class="answer">`;
    findings.push({ problem: `has the wrong number of answers (${answers})`, action });
  }
  const groups = page.slice(hints, questions).split(/^(?=### )/m);
  const links = groups
    .filter((group) => /^<details>$/m.test(group))
    .flatMap((group) => group.match(/^About: .*/m) ?? []);
  for (const { id, docsAnchor } of tests)
    if (!links.some((line) => line.includes(`](#${docsAnchor})`)))
      findings.push({
        problem: `has no hints for ${id}`,
        action: `link #${docsAnchor} in the "About:" line of a group`,
      });
  return findings;
}
