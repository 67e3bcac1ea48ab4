/**
 * Goal: a test that reads a node's log through its messages shows these messages only if they are wrong. Method: run
 * such tests on the reference, and on copies of it with one change.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { REFERENCE, sessionOn } from '#browser/debugger/testing/session-on';
import type { Moment } from '#cli/debug/messages';
import { reportedPart } from '#harness/report/decisive-part';
import { impossibleEventsIn, unknownNodesIn } from '#harness/trace/testing/check-trace';
import { type TraceEvent, ofKind } from '#harness/trace/trace';
import { copyFiles, discardFiles, makeTemporaryFolder } from '#server/system/files';

import { runOn } from './run-on';

let solution: string;
beforeEach(() => {
  solution = makeTemporaryFolder('typekv-inspection-');
  copyFiles(REFERENCE, solution);
});
afterEach(() => discardFiles(solution));

function change(file: string, old: string | RegExp, text: string): void {
  const path = join(solution, file);
  writeFileSync(path, readFileSync(path, 'utf8').replace(old, text));
}

/** The events of the report, after the oracle has accepted them. */
async function shownEvents(testId: string): Promise<readonly TraceEvent[]> {
  const { trace, failure } = await runOn(testId, solution);
  const { events } = reportedPart(trace, undefined);
  expect(failure?.verdict).toBe('violation');
  expect([...impossibleEventsIn(trace), ...impossibleEventsIn(events), ...unknownNodesIn(events, trace)]).toEqual([]);
  return events;
}

test.each(['lab2ab/figure-8', 'lab2ab/log-matching'])('%s shows the group in which a log went wrong', async (id) => {
  change('lab2a/log.ts', 'previousIndex) !== previousTerm', 'previousIndex) === undefined');
  const events = await shownEvents(id);
  const senders = new Set(ofKind(events, 'send').map(({ actor }) => actor));
  expect([...senders].sort()).toEqual([1, 2, 3, 4, 5].map((node) => `node ${node}`));
  expect(ofKind(events, 'call').filter(({ data }) => data.what.includes('new members'))).toEqual([]);
});

test('the reading of a log is shown if the node cannot send it', async () => {
  change('lab2a/replication.ts', /export function handleAppendResponse\([^{]*\{/, '$& if (state.term > 0) return;');
  const [first] = ofKind(await shownEvents('lab2ab/conflicts'), 'call');
  expect(first!.data.what).toBe('the test gives node 3 new members with empty logs, to read its log');
});

test('after all logs are read, the debugger shows one leader and its four followers', async () => {
  const shown = await sessionOn('lab2ab/log-matching').answer({
    kind: 'show',
    step: 999,
    decisions: [],
    knownSteps: 0,
  });
  const roles = (shown as Moment).stores.map(({ peers }) => peers[0]!.fields['role'] as string);
  expect(roles.sort()).toEqual(['follower', 'follower', 'follower', 'follower', 'leader']);
});
