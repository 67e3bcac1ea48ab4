import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { parse } from 'csv-parse/sync';

import { folderForTest } from '#harness/testing/fixtures';
import type { SubmissionResult } from '#teach/class/results';
import { sampleClass } from '#teach/class/testing/sample-class';

import { CHANGE_LOG, appendChanges, changeLines } from './change-log';

const team: SubmissionResult = { ...sampleClass.submissions[0]!, name: '=team', score: 10 };

test.each<[string, Partial<SubmissionResult>, string[]]>([
  ['the same grade', { filesHash: 'other' }, []],
  ['another score', { score: 8 }, ["'=team,ada,20,20,10,8"]],
  ['a lost grade', { state: 'no verdict', score: undefined }, ["'=team,ada,20,,10,"]],
  ["a member's own points", { personal: [{ name: 'a' }, { name: 'b', points: { add: 2 } }] }, ['b,ada,20,20,10,12']],
])('the log has a line for each change, and no formula: %s', (_, change, expected) => {
  const before = { ...team, members: [{ name: 'a' }, { name: 'b' }] };
  const history = [{ before, after: { ...before, ...change }, cause: '' }];
  const lines = parse(changeLines(history, { time: new Date(0), user: 'ines' }));
  expect(lines.map((cells) => cells.slice(1, 7).join())).toEqual(expected);
});

function linesFor(before: Partial<SubmissionResult>, after: Partial<SubmissionResult>, time = 0): string {
  const history = [{ before: { ...team, ...before }, after: { ...team, ...after }, cause: '' }];
  return changeLines(history, { time: new Date(time), user: 'inés' });
}

test.each(['graded', 'missing', 'unreadable', 'ambiguous', 'no verdict'] as const)(
  "points by hand are logged for a row without a score that is '%s'",
  (state) => {
    const row: Partial<SubmissionResult> = { state, score: undefined };
    const scores = (before: Partial<SubmissionResult>, after: Partial<SubmissionResult>): string[] =>
      parse(linesFor({ ...row, ...before }, { ...row, ...after })).map((cells) => cells.slice(5, 7).join());
    const given = { byHand: { score: 11, reason: 'Oral' } };
    expect([scores({}, given), scores(given, given), scores(given, {})]).toEqual([[',11'], [], ['11,']]);
    expect(scores(given, { byHand: { score: 11, add: 4, reason: 'Appeal' } })).toEqual(['11,15']);
    expect(scores({}, { personal: [{ name: 'a' }, { name: 'b', points: { score: 0 } }] })).toEqual([',0']);
    const [added] = parse(linesFor(row, { ...row, byHand: { add: 2, reason: 'Bonus' } }));
    expect(added?.[9]).toBe('Points added by hand: 0 before, 2 after.');
  },
);

describe('the log has each change of an imported score, even if the score of no row changes', () => {
  const [al, bea, cy] = ['Al', 'Bea', 'Cy'].map((name, i) => ({ name, id: `${i + 1}` }));
  const row = (key: string, score: number | undefined, people: unknown[], more = {}) =>
    ({ ...team, key, name: key, score, people, ...more }) as SubmissionResult;
  const missing = (score?: number) => row('cy', score, [cy], { state: 'missing' });
  const [pair, trio] = [row('blue', 20, [al, bea]), row('blue', 20, [al, bea, cy])];
  const withheld = row('cy', 0, [cy], { isWithheld: true });

  test.each<[string, (SubmissionResult | undefined)[][], string[]]>([
    ['a student joins a group', [[pair, trio], [missing(0)]], ['Cy (3),0,20']],
    [
      'a student leaves a group',
      [
        [trio, pair],
        [undefined, missing()],
      ],
      ['Cy (3),20,'],
    ],
    ['a group hands in', [[undefined, trio], [missing()]], ['blue,,20']],
    [
      'two hand-ins change their owners',
      [
        [row('a', 5, [al]), row('a', 5, [cy])],
        [row('c', 9, [cy]), row('c', 9, [al])],
      ],
      ['Cy (3),9,5', 'Al (1),5,9'],
    ],
    [
      'a namesake gets the hand-in',
      [[row('a', 5, [al]), row('a', 5, [{ ...al, id: '9' }])]],
      ['Al (9),,5', 'Al (1),5,'],
    ],
    ['a score is confirmed', [[withheld, row('cy', 0, [cy], { confirmedScore: 0 })]], ['Cy (3),,0']],
    ['a score is withheld', [[row('cy', 0, [cy]), withheld]], ['Cy (3),0,']],
    ['a roster is added', [[{ ...row('x', 5, []), people: undefined }, row('x', 5, [al])]], []],
  ])('%s', (_, rows, expected) => {
    const history = rows.map(([before, after]) => ({ before, after, cause: '' }));
    const lines = parse(changeLines(history, { time: new Date(0), user: 'ines' }));
    expect(lines.map((cells) => [cells[1], cells[5], cells[6]].join())).toEqual(expected);
  });
});

test('the cause names the files that the instructor has chosen, without their folder or a password', () => {
  const causeOf = (use: string): string | undefined =>
    parse(linesFor({}, { score: 1, choice: { attempts: [], commit: 'last', use } }))[0]?.[9];
  expect(causeOf('/mail/ada.zip')).toBe('Files chosen by hand: ada.zip.');
  expect(causeOf('https://me:secret@example.edu/ada.git')).toBe('Files chosen by hand: https://example.edu/ada.git.');
});

describe('a log that a spreadsheet has saved', () => {
  let folder: string;
  beforeEach(() => (folder = folderForTest()));

  const [first, second] = [linesFor({}, { score: 8.5 }), linesFor({ score: 8.5 }, { score: 9.5 }, 1)];
  const read = (): Buffer => readFileSync(join(folder, CHANGE_LOG));
  const write = (content: string | Buffer): void => writeFileSync(join(folder, CHANGE_LOG), content);
  const semicolons = (text: string): string => text.replaceAll(',', ';');

  test.each<[string, (text: string) => string | Buffer]>([
    ['semicolons', semicolons],
    ['decimal commas', (text) => semicolons(text).replace(/(\d)\.5/g, '"$1,5"')],
    ['tabs', (text) => text.replaceAll(',', '\t')],
    ['line feeds', (text) => text.replaceAll('\r', '')],
    ['a line above the header', (text) => semicolons(text).replace('time', 'sep=;\r\ntime')],
    ['a further column', (text) => text.replace(/time,|Z,/g, '$&,')],
  ])('continues with %s, and gets no line twice', (_, save) => {
    appendChanges(folder, first);
    const original = String(read());
    for (const text of [original, original.trimEnd()]) {
      write(save(text));
      for (const lines of [first, second, second]) appendChanges(folder, lines);
      expect(read()).toEqual(Buffer.from(save(original + second)));
    }
  });

  test('continues in UTF-8 if it is in UTF-16', () => {
    appendChanges(folder, first);
    const original = String(read());
    write(Buffer.from(original, 'utf16le'));
    appendChanges(folder, second);
    expect(String(read())).toBe(original + second);
  });

  test.each<[string, (text: string) => string | Buffer]>([
    ['not UTF-8', (text) => Buffer.from(text.slice(1), 'latin1')],
    ['no header', (text) => text.replace('score after', 'mine')],
    ['quotation mark', (text) => `${text}"open`],
  ])('is refused if new lines would be unreadable: %s', (reason, save) => {
    appendChanges(folder, first);
    write(save(String(read())));
    expect(() => appendChanges(folder, second)).toThrow(reason);
  });
});
