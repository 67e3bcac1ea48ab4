import MarkdownIt from 'markdown-it';

import { addCopyButtons } from './code-blocks';

/** The text of each element that a copy button follows, with its entities. */
function copiedFrom(language: string, block: string): string[] {
  const markdown = new MarkdownIt();
  addCopyButtons(markdown);
  const html = markdown.render(`\`\`\`${language}\n${block}\n\`\`\``);
  const sources = html.matchAll(/<code[^>]*>(.*?)<\/code>(?:<\/pre>)?<button/gs);
  return [...sources].map(([, source]) => source!.replace(/<.*?>/g, ''));
}

test.each([
  ['leaves out the prompt and the output', '$ kv get a\n1 $ 2\n$ kv delete a', ['kv get a', 'kv delete a']],
  ['continues after a backslash', '$ cluster \\\n  --detach\nUp', ['cluster \\\n  --detach']],
  ['continues from do to done', '$ for n in 1 2; do\n  put $n\ndone\nok', ['for n in 1 2; do\n  put $n\ndone']],
  ['is text, not markup', '$ kv put <b> x-<i>', ['kv put &lt;b&gt; x-&lt;i&gt;']],
])('a copied command %s', (_, session, commands) => {
  expect(copiedFrom('console', session)).toEqual(commands);
});

test('code is copied whole, and an output has no button', () => {
  expect([copiedFrom('ts', 'a();\nb();'), copiedFrom('text', 'a')]).toEqual([['a();\nb();\n'], []]);
});
