import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { folderForTest } from '#harness/testing/fixtures';

import { deadLinks } from './dead-links';

test('a link is dead if its file or its anchor is missing, or if it leaves the folder', async () => {
  const folder = folderForTest();
  const alive = ['#here', 'b%20c.html', './b%20c.html#there', 'b%20c.html#route', 'https://example.invalid/'];
  const dead = ['#there', '#route', '#scripted', 'c.html', 'b%20c.html#here', '.', '..', '/a.html', 'file:///a.html'];
  const links = [...alive, ...dead].map((address) => `<a href="${address}">link</a>`).join('');
  await writeFile(join(folder, 'a.html'), `<p id="here">${links}</p><script>'<a id="scripted" href="no">'</script>`);
  await writeFile(join(folder, 'b c.html'), '<h2 id="there">Title</h2>');
  const found = deadLinks(folder, { routes: { 'b%20c.html': (fragment) => fragment === 'route' } });
  expect(found).toEqual(dead.map((address) => `a.html: ${address}`));
});
