import { replicasCatchUp, unmet } from './healing-check';

/** Region 7, which store 1 leads. @param lags how many entries stores 2 and 3 are behind, if they have responded */
const region = (...lags: number[]) => ({
  id: 7,
  stores: [1, 2, 3],
  leader: 1 as number | null,
  pending: [] as number[],
  lag: lags.map((entries, i) => ({ storeId: i + 2, entries })),
});

/** The problem that remains after the check has seen these states, one after the other. */
async function problemAfter(...states: ReturnType<typeof region>[]): Promise<string | undefined> {
  const { holds, problem } = replicasCatchUp(() => Promise.resolve([states.shift()!]));
  while (states.length > 0) if (await holds()) return undefined;
  return problem();
}

test('replicas have caught up if each had the whole log once, even at different moments', async () => {
  expect(await problemAfter(region(0, 2), region(1, 0))).toBeUndefined();
});

test.each([
  ['lags', region(0, 1)],
  ['has never responded to its leader', region(0)],
  ['is pending', { ...region(0, 0), pending: [3] }],
])('a replica that %s has not caught up, and its store is named', async (_, state) => {
  expect(await problemAfter(state, state)).toBe('store 3 has not caught up (regions: 7)');
});

test('no replica of a region without a leader has caught up', async () => {
  expect(await problemAfter({ ...region(0, 0), leader: null })).toMatch(/store 1 .*store 2 .*store 3 /);
});

test('a condition that is false or never answers is a problem, and does not hide the others', async () => {
  const conditions = [
    { problem: () => 'hangs', holds: () => new Promise<boolean>(() => undefined) },
    { problem: () => 'works', holds: () => true },
    { problem: () => 'fails', holds: () => false },
  ];
  expect(await unmet(conditions, 10)).toEqual(['hangs', 'fails']);
});
