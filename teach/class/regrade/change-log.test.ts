import { parse } from 'csv-parse/sync';

import type { SubmissionResult } from '#teach/class/results';
import { sampleClass } from '#teach/class/testing/sample-class';

import { changeLines } from './change-log';

const team: SubmissionResult = { ...sampleClass.submissions[0]!, name: '=team', score: 10 };

test.each<[string, Partial<SubmissionResult>, string[]]>([
  ['the same grade', { filesHash: 'other' }, []],
  ['another score', { score: 8 }, ["'=team,ada,20,20,10,8"]],
  ['a lost grade', { state: 'no verdict', score: undefined }, ["'=team,ada,20,,10,"]],
  ["a member's own points", { personal: [{ name: 'a' }, { name: 'b', points: { add: 2 } }] }, ['b,ada,20,20,10,12']],
])('the log has a line for each change, and no formula: %s', (_, change, expected) => {
  const history = [{ before: team, after: { ...team, ...change }, cause: '' }];
  const lines = parse(changeLines(history, { time: new Date(0), user: 'ines' }));
  expect(lines.map((cells) => cells.slice(1, 7).join())).toEqual(expected);
});
