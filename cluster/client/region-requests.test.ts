import { bytesOf } from '#kit/bytes';
import { notLeader, regionNotFound } from '#kit/store/region-errors';
import { CommitRequest } from '#kit/wire/kvrpc';
import type { Context } from '#kit/wire/kvrpc';
import { sampleRegion } from '#cluster/store/testing/sample-region';

import { RequestRefused } from './request-refused';
import { type ScriptedAnswer, ScriptedCluster } from './testing/scripted-cluster';

const KEY = bytesOf('k');
const DONE: ScriptedAnswer = { keys: [] };
const NO_LEADER: ScriptedAnswer = { regionError: notLeader(7, undefined) };

function commit(context: Context): CommitRequest {
  return CommitRequest.create({ context, keys: [KEY] });
}

test('a commit without an answer is sent again, to another store: a second one has no further effect', async () => {
  const cluster = new ScriptedCluster(['unknown', DONE]);
  expect(await cluster.requests.send('kvCommit', KEY, commit)).toMatchObject({ kind: 'answered', region: { id: 7 } });
  expect(cluster.asked).toEqual([1, 2]);
});

test('a response after an attempt without an answer says so: the first attempt may have taken effect', async () => {
  for (const [answers, hasLostAttempt] of [
    [[DONE], false],
    [['refused', NO_LEADER, DONE], false],
    [['unknown', NO_LEADER, DONE], true],
  ] as const) {
    expect(await new ScriptedCluster(answers).requests.send('kvCommit', KEY, commit)).toMatchObject({
      kind: 'answered',
      hasLostAttempt,
    });
  }
});

test('a request found invalid is an error, but not if an earlier attempt may be applied', async () => {
  const invalid: ScriptedAnswer = new RequestRefused('InvalidArgument: no');
  await expect(new ScriptedCluster([NO_LEADER, invalid]).requests.send('kvCommit', KEY, commit)).rejects.toThrow(
    RequestRefused,
  );
  const cluster = new ScriptedCluster(['unknown', invalid]);
  expect(await cluster.requests.send('kvCommit', KEY, commit)).toEqual({ kind: 'unknown' });
  expect(cluster.calls).toHaveLength(2);
});

test('the sender can end a request after a region change, and learns if an attempt may have taken effect', async () => {
  const once = () => {
    let attempts = 0;
    return (context: Context) => (++attempts > 1 ? undefined : commit(context));
  };
  expect(await new ScriptedCluster([NO_LEADER]).requests.send('kvCommit', KEY, once())).toEqual({ kind: 'refused' });
  expect(await new ScriptedCluster(['unknown']).requests.send('kvCommit', KEY, once())).toEqual({ kind: 'unknown' });
});

test.each<['refused' | 'unknown', string, ScriptedAnswer[]]>([
  ['refused', 'all attempts were refused', [NO_LEADER]],
  ['unknown', 'one attempt had no answer, even if all later ones were refused', ['unknown', NO_LEADER]],
])('after its timeout, a commit ends as %s if %s', async (kind, _, answers) => {
  const cluster = new ScriptedCluster(answers);
  expect(await cluster.requests.send('kvCommit', KEY, commit, 3_000)).toEqual({ kind });
  expect(cluster.now).toBeGreaterThanOrEqual(3_000);
  expect(cluster.now).toBeLessThan(3_500);
});

test('each attempt is for the region that has the key then, and the reply names it', async () => {
  const whole = sampleRegion({ id: 1 });
  const half = sampleRegion({ id: 2, endKey: bytesOf('m') });
  let lookups = 0;
  const cluster = new ScriptedCluster([{ regionError: regionNotFound(1) }, DONE], {}, () =>
    lookups++ === 0 ? whole : half,
  );
  const asked: number[] = [];
  const reply = await cluster.requests.send('kvCommit', KEY, (context, region) => {
    asked.push(region.id);
    return commit(context);
  });
  expect(asked).toEqual([1, 2]);
  expect(reply).toMatchObject({ kind: 'answered', region: half });
  expect(await cluster.requests.regionOf(KEY)).toBe(half);
});
