import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { callInSource } from './call-in-source';
import { studentView } from './student-view';

const SOURCE = `interface Storage { write(batch: string): Promise<void> }

export async function put(storage: Storage, keys: readonly string[]): Promise<void> {
  storage.write('dropped');
  void storage.write('dropped, too');
  await storage.write('awaited');
  const later = storage.write('kept');
  for (const key of keys) {
    await storage.write(key);
  }
  return later;
}
`;

const root = mkdtempSync(join(tmpdir(), 'typekv-source-'));
const file = join(root, 'raw-api.ts');
writeFileSync(file, SOURCE);
afterAll(() => rmSync(root, { recursive: true }));

/** The frame of the call of `write` in a line of the source. */
function frameOf(line: number): string {
  return `    at put (${file}:${line}:${SOURCE.split('\n')[line - 1]!.indexOf('write') + 1})`;
}

test('a call whose result nothing uses is found, and the loop around a call', () => {
  const calls = [4, 5, 6, 7, 9].map((line) => callInSource(frameOf(line)));
  expect(calls.map((call) => [call?.isDropped, call?.loopLine])).toEqual([
    [true, undefined],
    [true, undefined],
    [false, undefined],
    [false, undefined],
    [false, 8],
  ]);
  expect([callInSource('    at put (native)'), callInSource(`    at put (${file}:2:1)`)]).toEqual([
    undefined,
    undefined,
  ]);
});

test('an early answer names the call that nothing awaits, and not the functions that it called', () => {
  const earlyAnswer = { request: 'put "a"', stack: [frameOf(6), frameOf(4)].join('\n') };
  const text = studentView('found nothing', { root: '/typekv', solution: [root], earlyAnswer });
  expect(text).toBe(
    `found nothing\nput "a" was answered before its write had completed. Nothing awaits this call:\n${frameOf(4)}`,
  );
});

test('a run that does not end names the loop only if all of its last calls come from it', () => {
  const message = 'No end after 9 events.\n  still waiting: client 1: put\n  store 1 last did: write';
  const view = (...lines: number[]): string =>
    studentView(message, { root: '/typekv', solution: [root], lastCalls: lines.map(frameOf) });
  const loop = `No end after 9 events. The loop that begins at ${file}:8 does not end.`;
  expect(view(9, 9)).toBe(`${loop}\n  still waiting: client 1: put\nIts last call:\n${frameOf(9)}`);
  expect([view(9, 6), view()]).toEqual([message, message]);
});
