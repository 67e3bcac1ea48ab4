import { missingLayers } from './page-layers';

const ANSWER = 'Why?\n\n<details class="answer">\n<summary>Answer</summary>\n\nFor a reason.\n\n</details>\n\n';

const PAGE = `# Title

<!-- generated: simulation lost-write -->
<!-- end generated -->

## The contract

<!-- generated: graded-tests lab1 -->
| a table |
<!-- end generated -->

## Hints

### Lost

About: [Durability](#durability).

<details>
<summary>1. A question</summary>

Is it synced?

</details>

## Questions about what you built

${ANSWER.repeat(3)}`;

test.each([
  ['nothing', '', []],
  ['the contract', '## The contract', ['lacks a layer']],
  ['the figure', '<!-- generated: simulation lost-write -->', ['has no figure in its lesson']],
  ['an answer', ANSWER, ['has the wrong number of answers (2)']],
  ['the link of its hints', '(#durability)', ['has no hints for lab1/crash']],
  ['the hints of a group', '<details>', ['has no hints for lab1/crash']],
])('the check of a page that lacks %s reports exactly that', (_, removed, problems) => {
  const findings = missingLayers(PAGE.replace(removed, ''), [{ id: 'lab1/crash', docsAnchor: 'durability' }]);
  expect(findings.map(({ problem }) => problem)).toEqual(problems);
});
