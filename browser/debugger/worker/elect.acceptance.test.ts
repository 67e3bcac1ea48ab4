/** Goal: the user can make a store win an election that it would not win by itself. */
import { sessionOn } from '#browser/debugger/testing/session-on';
import type { Moment } from '#cli/debug/messages';
import { lengthenStacks } from '#harness/workers/lockdown';

lengthenStacks();

async function elect(session: ReturnType<typeof sessionOn>, store: number, step: number): Promise<Moment> {
  const asked = { step, decisions: [], knownSteps: 0 } as const;
  return (await session.answer({ kind: 'election', actor: `store ${store}`, role: 'leader', ...asked })) as Moment;
}

test.each([1, 2, 3])('store %i becomes leader first, and the decisions repeat it', async (store) => {
  const session = sessionOn('lab2b/free-run-3-1');
  const elected = await elect(session, store, 40);
  const roles = elected.stores.map(({ peers }) => peers[0]!.fields['role']);
  expect(roles.indexOf('leader')).toBe(store - 1);
  const again = await session.answer({
    kind: 'show',
    step: elected.step,
    decisions: elected.decisions!,
    knownSteps: 0,
  });
  expect(again).toMatchObject({ traceHash: elected.traceHash });
});

test.each([2, 3])('with PreVote, store %i becomes leader although store 1 leads', async (store) => {
  const session = sessionOn('lab5a/free-run-3-1');
  const elected = await elect(session, store, 300);
  expect(elected.stores[store - 1]!.peers[0]!.fields['role']).toBe('leader');
});

test('a store that reaches nobody does not become leader, and the answer says so', async () => {
  const session = sessionOn('lab2b/free-run-3-1');
  const question = {
    step: 41,
    decisions: [{ step: 41, do: 'isolate', store: 1 }],
    knownSteps: 0,
    actor: 'store 1',
    role: 'leader',
  } as const;
  expect(await session.answer({ kind: 'election', ...question })).toMatchObject({
    kind: 'refused',
    message: expect.stringContaining('no majority'),
  });
});
