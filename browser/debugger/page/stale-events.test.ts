/** Goal: the debugger offers no event of an incarnation that has ended, and each event that it offers happens. */
import { ByHand } from '#browser/debugger/testing/by-hand';
import { REFERENCE } from '#browser/debugger/testing/session-on';
import type { Decision } from '#harness/simulation/decisions/decision';

import type { PageSession } from './session';

async function take(session: PageSession, decision: Decision): Promise<void> {
  session.take({ decision, label: '' });
  await session.settled;
}

function ofStore({ moment }: PageSession): string[] {
  return moment.pending.filter(({ actor, kind }) => actor === 'store 1' && kind !== 'message').map(({ id }) => id);
}

/** A run in which store 1 has crashed while it was waiting for a write and a timer. */
async function afterCrash(): Promise<PageSession> {
  const { session } = await ByHand.open('lab2b/free-run-3-1', REFERENCE);
  const isWriting = (): boolean =>
    session.moment.pending.some(({ actor, summary }) => actor === 'store 1' && summary.startsWith('write'));
  while (!isWriting() || !ofStore(session).includes('store 1 timer')) await take(session, session.following!);
  await take(session, { do: 'crash', store: 1, unsynced: 'lost' });
  return session;
}

test('a store that is down has no pending event, and the first pending event happens if it is chosen', async () => {
  const session = await afterCrash();
  expect(ofStore(session)).toEqual([]);
  let staleSteps = 0;
  for (let i = 0; i < 30; i++) {
    const { at } = session.moment.pending[0]!;
    staleSteps += session.moment.staleSteps;
    await take(session, session.following!);
    expect(session.moment.at).toBe(at);
  }
  expect(staleSteps).toBeGreaterThan(0);
});
