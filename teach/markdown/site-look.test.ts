import MarkdownIt from 'markdown-it';

import { addSiteLook } from './site-look';

test.each([
  ['About: [Durability](#durability): durability.', 'About: Durability.'],
  ['About: [Readers](#readers), [Scans](#scans):\nsnapshot, open readers.', 'About: Readers, Scans.'],
  ['About: [Scans](#scans).', 'About: Scans.'],
  ['Read [Scans](#scans): it has an example.', 'Read Scans: it has an example.'],
])('a group of hints shows its links, but not its topics: %j', (line, shown) => {
  const markdown = new MarkdownIt();
  addSiteLook(markdown);
  expect(markdown.render(line).replace(/<.*?>/g, '')).toBe(`${shown}\n`);
});
