/** Goal: the server answers as MariaDB or MySQL does. Method: golden scripts, over a socket. */
import { join } from 'node:path';

import { withMemoryServer } from './memory-server';
import { runScript } from './run-script';
import { SCRIPTS, printScript, readScript, scriptNames } from './script';

test.each(scriptNames())('%s has the recorded answers', async (name) => {
  const blocks = readScript(join(SCRIPTS, name));
  const outputs = await withMemoryServer((port) => runScript(port, blocks));
  const found = blocks.map((block, i) => ({ ...block, output: outputs[i]!.join('\n') }));
  expect(printScript(found)).toBe(printScript(blocks));
});
