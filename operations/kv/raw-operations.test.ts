import { EXIT } from '#cli/exit-codes';
import { bytesOf } from '#kit/bytes';
import type { ClusterClient } from '#server/connect/cluster-client';
import { PAGE_ENTRIES } from '#server/connect/data';

import { DATA_OPERATIONS } from './data-operations';
import { runRawCommand } from './raw-operations';

/** Runs a command with a client whose calls have these results, in order. */
async function run(name: keyof typeof DATA_OPERATIONS, words: string[], ...results: object[]) {
  const printed = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const)
    jest.spyOn(process[stream], 'write').mockImplementation((text, written: unknown) => {
      printed[stream] += String(text);
      if (typeof written === 'function') written();
      return true;
    });
  const cluster = { keys: () => ({ [name]: async () => results.shift() }) } as unknown as ClusterClient;
  const flags = { directory: '', cf: 'default', skip: 0 };
  const code = await runRawCommand(cluster, { name, operation: DATA_OPERATIONS[name], words }, flags, {});
  return { code, ...printed };
}

test.each([
  ['put', ['a', '1'], 'refused', 'put failed: no store accepted it in time. It was not applied.'],
  ['put', ['a', '1'], 'unknown', 'put ended without an answer'],
  ['delete', ['a'], 'unknown', 'delete ended without an answer'],
  ['get', ['a'], 'unknown', 'get failed: no answer in time.'],
] as const)('%s %j that ends as %s says: %s', async (name, words, kind, message) => {
  const stderr = expect.stringContaining(message) as string;
  expect(await run(name, [...words], { kind })).toEqual({ code: EXIT.failed, stdout: '', stderr });
});

test('a scan prints its first page, even if the second one gets no answer', async () => {
  const response = Array.from({ length: PAGE_ENTRIES }, () => ({ key: bytesOf('a'), value: bytesOf('1') }));
  expect(await run('scan', [], { kind: 'answered', response }, { kind: 'unknown' })).toEqual({
    code: EXIT.failed,
    stdout: 'a\t1\n'.repeat(PAGE_ENTRIES),
    stderr: expect.stringContaining('scan failed: no answer in time.') as string,
  });
});
