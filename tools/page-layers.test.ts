import { missingLayers } from './page-layers';

const ANSWER = 'Why?\n\n<details class="answer">\n<summary>Answer</summary>\n\nFor a reason.\n\n</details>\n\n';

const TESTS = [{ id: 'lab1/crash', docsAnchor: 'durability' }];

const PAGE = `# Title

<!-- generated: simulation lost-write -->
<!-- end generated -->

## Task 1: writes

### Durability

~~~console
$ npx typekv grade lab1 --test crash
~~~

## The graded tests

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
  ['a task', '## Task 1: writes', ['lacks a layer']],
  ['the command of a task', '$ npx typekv grade lab1 --test crash', ['has no test for "Task 1: writes"']],
  ['the figure', '<!-- generated: simulation lost-write -->', ['has no figure in its lesson']],
  ['an answer', ANSWER, ['has the wrong number of answers (2)']],
  ['the link of its hints', '(#durability)', ['has no hints for lab1/crash']],
  ['the hints of a group', '<details>', ['has no hints for lab1/crash']],
])('the check of a page that lacks %s reports exactly that', (_, removed, problems) => {
  const findings = missingLayers(PAGE.replace(removed, ''), 'lab1', TESTS);
  expect(findings.map(({ problem }) => problem)).toEqual(problems);
});

test('a test may not link to a section after its task', () => {
  const page = PAGE.replace('### Durability', '').replace('## The graded tests', '## Durability');
  expect(missingLayers(page, 'lab1', TESTS)).toMatchObject([{ problem: 'explains lab1/crash after its task' }]);
});
