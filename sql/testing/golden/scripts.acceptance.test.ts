/** Goal: the server answers as MariaDB does. Method: golden scripts, over a socket. */
import { join } from 'node:path';

import { SqlServer } from '#sql/server';
import { memoryData } from '#sql/testing/memory-sql';

import { runScript } from './run-script';
import { SCRIPTS, printScript, readScript, scriptNames } from './script';

/** A server needs up to half a second to stop, so the next script does not wait for that. */
const stops: Promise<void>[] = [];
afterAll(() => Promise.all(stops));

test.each(scriptNames())('%s has the recorded answers', async (name) => {
  const blocks = readScript(join(SCRIPTS, name));
  const server = new SqlServer(await memoryData());
  const port = await server.start({ host: '127.0.0.1', port: 0 });
  const outputs = await runScript(port, blocks).finally(() => void stops.push(server.stop()));
  const found = blocks.map((block, i) => ({ ...block, output: outputs[i]!.join('\n') }));
  expect(printScript(found)).toBe(printScript(blocks));
});
