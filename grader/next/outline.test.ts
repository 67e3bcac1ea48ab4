import { sectionsOf } from './outline';
import { findSection } from './page-section';
import { anchorOfName } from './slug';

test.each([
  ['## Closed ##', ['closed']],
  ['Title\n=====\n\nTwo\nlines\n---', ['title', 'two-lines']],
  ['- an item\n---\n\n---\n\n| a |\n---', []],
  ['## The `Map<K>` of [peers](x.md), _once_ &amp; snake_case', ['the-mapk-of-peers-once--snake_case']],
  ['````sh\n# no\n```\n# no\n````\n~~~\n# no\n~~~\n<!--\n# no\n-->\n#no\n\n    # no', []],
  ['## Run\n## Run\n> ## Run', ['run', 'run-1', 'run-2']],
  ['\uFEFF# One\r\n\r\nTwo\r\n---\r\n', ['one', 'two']],
])('the headings of %j have the anchors %j', (page, anchors) => {
  expect(sectionsOf(page).map(({ anchor }) => anchor)).toEqual(anchors);
});

const SPELLINGS = ['S\u00fbret\u00e9', 'Su\u0302rete\u0301', 'S&ucirc;ret&eacute;', 'Su&#x302;rete&#769;'];

test.each(SPELLINGS)('the heading %j is found by each spelling of its name, of a link and of a topic', (heading) => {
  for (const name of SPELLINGS) {
    const hint = (text: string): string => `<details><summary>Hint</summary>${text}</details>`;
    const about = `About: [It](#${name.toLowerCase()}): ${name}.`;
    const page = `## ${heading}\n\n## Hints\n\n${about}\n\n${hint('1')}\n${hint('2')}`;
    expect(findSection(page, anchorOfName(name))).toMatchObject({ heading: SPELLINGS[0], hints: ['2'] });
    expect(findSection(page, 'su\u0302rete\u0301', { topics: [heading] })?.hint).toBe('1');
  }
});

const PAGE = `# Gossip
## Spread
Every node learns the value.
<details><summary>Hint 1</summary>Who knows \`x\`?</details>
<details><summary>A longer run</summary>Not a hint.</details>
<details>
  <summary><b>Hint</b> 2</summary>

  Keep a **set**.
</details>

\`\`\`html
<details><summary>Hint</summary>Only code.</details>
\`\`\`
### More hints
<details><summary>Hint 3</summary>
Repeat it.
<details><summary>Hint 4</summary>Use a timer.</details></details>

## Silence
<details><summary>Hint</summary>Stop.</details>
`;

test("the hints of an own lab's section are its blocks that say Hint, in order", () => {
  const hintsOf = (anchor: string): unknown => findSection(PAGE, anchor, { isOwnLab: true })!.hints;
  expect(hintsOf('spread')).toEqual(['Who knows x?', 'Keep a set.', 'Repeat it.', 'Use a timer.']);
  expect(hintsOf('silence')).toEqual(['Stop.']);
  expect(hintsOf('gossip')).toEqual([]);
  expect(findSection(PAGE, 'spread')!.hints).toEqual([]);
});

test('a failure shows no hint of a section unasked, not even as its quote', () => {
  const section = findSection(PAGE, 'spread', { isOwnLab: true });
  expect(section).toMatchObject({ quote: 'Every node learns the value.', hint: undefined });
});
