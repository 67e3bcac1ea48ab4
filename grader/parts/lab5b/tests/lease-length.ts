/**
 * Goal: promises and leases have the lengths of the page. A solution with other lengths can be safe, so only this small
 * test demands them. Method: call the functions of `lease.ts` with several settings.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { testCase } from '#grader/catalogue/test-case';
import { voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';

import { MARGIN_MS, allowedDurations, canLeaseLast, describeTiming, roundMs, showLeaseRange } from './durations';
import { READ_CONFIG } from './read-group';

interface Settings {
  readonly electionTicks: number;
  readonly tickMs: number;
  readonly maxDrift: number;
}

/** The first are those of the page's example. */
const SETTINGS: readonly Settings[] = [
  { electionTicks: 10, tickMs: 50, maxDrift: 0.01 },
  { electionTicks: 4, tickMs: 8, maxDrift: 0 },
  { electionTicks: 30, tickMs: 100, maxDrift: 0.25 },
];

export const leaseLength = gradedTest('lab5b', 'lease-length', {
  title: 'A promise lasts exactly promiseMs, and a lease is at most one tick shorter than the longest safe one',
  points: 2,
  seeds: 1,
  references: thesis('section 6.4.1'),
  docsAnchor: 'leases',
  recordsName: true,
  cases: () => [
    testCase('A promise is over exactly (electionTicks - 1) · tickMs after it began', promiseEnds, { each: SETTINGS }),
    testCase('leaseMs is safe, and at most one tick shorter than necessary', leaseIsInRange, { each: SETTINGS }),
  ],
});

/** Starts node 1 of three at the time 0, which begins a promise. */
function startNode(context: ScenarioContext, settings: Settings, now = (): number => 0): Promise<ScriptedMember> {
  const { electionTicks, tickMs, maxDrift } = settings;
  const lease = { now, tickMs, maxDrift };
  const config = { ...READ_CONFIG, id: 1, members: [1, 2, 3], electionTicks, heartbeatTicks: 1, lease };
  return ScriptedMember.start(context, config);
}

async function promiseEnds(context: ScenarioContext, settings: Settings): Promise<void> {
  let nowMs = 0;
  const node = await startNode(context, settings, () => nowMs);
  const state = node.driver.node.inspect();
  const code = node.code.load('#labs/lab5b/lease');
  const { promiseMs } = allowedDurations(state.config);
  const lead = `${describeTiming(state.config)}. Expected`;
  const found = code.promiseMs(state);
  check(
    Math.abs(found - promiseMs) < MARGIN_MS,
    'promises',
    () => `${lead} ${promiseMs} from promiseMs, found ${found}.`,
  );

  const request = voteRequest({ from: 2, to: 1, term: 1 }, { index: 0, logTerm: 0 });
  for (nowMs of [promiseMs - 0.5, promiseMs]) {
    const expected = nowMs < promiseMs;
    check(
      code.ignoresForPromise(state, request) === expected,
      'promises',
      () => `${lead} that a vote request ${nowMs} ms after a promise is ${expected ? 'ignored' : 'handled'}.`,
      () => ({ unsafe: expected && canLeaseLast(node, nowMs) }),
    );
  }
}

async function leaseIsInRange(context: ScenarioContext, settings: Settings): Promise<void> {
  const node = await startNode(context, settings);
  const state = node.driver.node.inspect();
  const allowed = allowedDurations(state.config);
  const found = node.code.load('#labs/lab5b/lease').leaseMs(state);
  const isTooLong = found > allowed.leaseMsMax + MARGIN_MS;
  check(
    found >= allowed.leaseMsMin - MARGIN_MS && !isTooLong,
    'leases',
    () => `${describeTiming(state.config)}. Expected ${showLeaseRange(allowed)} from leaseMs, found ${roundMs(found)}.`,
    () => ({ unsafe: isTooLong }),
  );
}
