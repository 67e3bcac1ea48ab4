import { gradedTest } from '#grader/catalogue/define-test';
import { APPEND_BYTES, HEARTBEAT_INTERVAL, INFLIGHT_APPENDS } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';

import { mostUpToDate, randomLogs, storageOf } from './random-logs';
import { checkSameLog, readLog } from './read-log';

const SIZE = 5;

export const logMatching = gradedTest('lab2ab', 'log-matching', {
  title: "A leader never overwrites its own log. It repairs each follower's log until that log equals the leader's log",
  points: 1,
  seeds: 25,
  settings: [HEARTBEAT_INTERVAL, { ...APPEND_BYTES, values: [8, APPEND_BYTES.default] }, INFLIGHT_APPENDS],
  references: paper('section 5.3'),
  docsAnchor: 'appends',
  async run(context) {
    // Earlier terms have left different logs. The node with the most up-to-date one is elected, and no message is lost.
    const logs = randomLogs(context, SIZE);
    const leader = mostUpToDate(logs);
    const group = await ScriptedGroup.start(context, { size: SIZE, storage: (id) => storageOf(logs[id - 1]!) });
    await group.elect(leader);
    const { lastIndex: last, term } = group.status(leader);
    for (let tick = 0; tick < 10 * group.electionTicks && group.lagging(last).length > 0; tick++) await group.run(1);
    check(
      group.lagging(last).length === 0,
      'log matching',
      () => `No message was lost. ${group.describeLagging(last)}`,
    );
    // Every log must begin with the leader's initial log. Only the leader's no-op entry can follow it.
    const expected = logs[leader - 1]!;
    for (const id of group.ids) {
      const log = await readLog(group, id);
      checkSameLog(
        log.slice(0, expected.length),
        expected,
        `Node ${id}, compared with the initial log of its leader ${leader}`,
      );
      const more = log.slice(expected.length);
      check(
        more.every((entry) => entry.term === term),
        'log matching',
        () =>
          `Expected all entries of node ${id} after ${expected.length} to be of term ${term}, found terms ` +
          `${more.map((entry) => entry.term).join(', ')}.`,
      );
    }
  },
});
