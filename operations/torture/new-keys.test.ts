/**
 * Goal: a lost write is found.
 * Method: run the workload against a fake store that loses writes, without processes.
 */
import type { KvClient } from '#cluster/client/kv-client';
import type { CallResult } from '#cluster/client/store-connection';

import { Findings } from './findings';
import { NewKeys } from './new-keys';

const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

/** Creates a fake store. `next` sets the outcome of the next put, and whether that put is applied. */
function setUp() {
  const data = new Map<string, { key: Uint8Array; value: Uint8Array }>();
  const next = { outcome: 'answered' as CallResult<undefined>['kind'], isApplied: true };
  const kv = {
    put: (entry: { key: Uint8Array; value: Uint8Array }) => {
      if (next.isApplied) data.set(text(entry.key), entry);
      return Promise.resolve({ kind: next.outcome, response: undefined });
    },
    scan: ({ startKey, limit }: { startKey: Uint8Array; limit: number }) => {
      const keys = [...data.keys()].filter((key) => key >= text(startKey)).sort();
      return Promise.resolve({ kind: 'answered', response: keys.slice(0, limit).map((key) => data.get(key)!) });
    },
  } as unknown as KvClient;
  const findings = new Findings(() => undefined);
  let drawn = 0;
  const keys = new NewKeys(kv, () => (++drawn * 0.31) % 1, findings);
  const put = async (outcome: CallResult<undefined>['kind'], isApplied: boolean): Promise<void> => {
    Object.assign(next, { outcome, isApplied });
    await keys.put(1);
  };
  return { data, findings, keys, put };
}

test('a put without an answer may be applied or not', async () => {
  const { findings, keys, put } = setUp();
  await put('answered', true);
  await put('refused', false);
  await put('unknown', false);
  await put('unknown', true);
  expect(await keys.checkAll()).toBe(true);
  expect(findings.messages).toEqual([]);
});

test('an acknowledged put that is missing, a refused one that is applied, and a wrong value are found', async () => {
  const { data, findings, keys, put } = setUp();
  await put('answered', false);
  await put('refused', true);
  await put('answered', true);
  const [key, entry] = [...data].at(-1)!;
  data.set(key, { ...entry, value: entry.value.subarray(1) });
  await keys.checkAll();
  expect(findings.messages).toEqual([
    expect.stringMatching(/new\/1\/1 was acknowledged, and is lost/),
    expect.stringMatching(/new\/1\/2 was refused, and was applied/),
    expect.stringMatching(/new\/1\/3 has the value ".*", which nobody has put/),
  ]);
});

test('a scan with a limit says nothing about the keys after its last one', async () => {
  const { findings, keys, put } = setUp();
  for (let i = 0; i < 300; i++) await put('answered', true);
  for (let i = 0; i < 20; i++) await keys.scan();
  expect(findings.messages).toEqual([]);
});
