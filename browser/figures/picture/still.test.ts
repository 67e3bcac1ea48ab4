/**
 * Goal: the last picture of each recording tells what happened, also on a phone.
 * Method: draw the committed recordings, and read the texts and positions in the SVG.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Recording } from '#browser/figures/recording/pack';
import { SCENES } from '#browser/figures/scenes/all';
import { PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';

import { drawPicture } from './draw';
import { MovingPicture } from './moving-picture';
import { STILL_WIDTHS, lastPicture } from './still';
import { drawTable } from './table';

const RUNS = SCENES.flatMap((scene) => {
  const file = join(PROJECT_ROOT, 'docs', 'figures', `${scene.name}.json`);
  const recording = JSON.parse(decodeText(readFileSync(file))) as Recording;
  return scene.recordings.map((script, i) => ({
    name: `${scene.name}: ${script.label}`,
    script,
    picture: lastPicture(scene, recording, i),
  }));
});

test.each(RUNS)('$name ends with an outcome, and with all presses and columns in view', ({ script, picture }) => {
  const svg = drawPicture(picture, STILL_WIDTHS.narrow, '');
  expect(picture.outcome).toMatch(/^\S.*\.$/);
  expect(svg).not.toMatch(/undefined|NaN|\(from |Wait …/);
  expect(picture.presses).toHaveLength(script.presses.length);
});

test.each([
  ['lost-write: Answer before the sync', /^Puts \d+ to \d+ were acknowledged and are lost/],
  ['lost-write: Answer after the sync', /but no acknowledged put/],
  ['leader-dies: Kill the leader', /The client got its answer/],
  ['figure-8: Steps (a) to (d)', /a majority, but it was not committed.*replaced it on all stores/],
  ['figure-8: Steps (a) to (c), and (e)', /“old” is committed/],
  ['stale-read: Read from its own data', /acknowledged x=2.*answered x=1/],
  ['stale-read: Read through its log', /did not answer.*got x=2/],
  ['versions: Read at one timestamp', /30 \+ 5 = 35/],
  ['disruptive-member: Without pre-vote', /deposed/],
  ['disruptive-member: With pre-vote', /disturbed nobody/],
  ['read-index: Compare two reads', /wrote 1 entry.*wrote 0 entries/],
  ['index-states: Skip delete-only', /The entry remains/],
  ['resolved-timestamp: Wait for the resolved timestamp', /a at 8, then b at 10/],
  ['torn-write: Lose power before the sync', /middle sector has garbage/],
  ['torn-write: Lose power after the sync', /all their sectors have survived/],
  ['repeated-request: The answer is lost', /appended tea twice/],
  ['repeated-request: The request is lost', /appended tea once/],
  ['leftover-lock: Die after sending the first commit', /committed b too.*a=90 and b=110/],
  ['leftover-lock: Die before sending it', /rolled the transfer back.*a=100 and b=100/],
])('%s shows what its page teaches', (name, outcome) => {
  expect(RUNS.find((run) => run.name === name)!.picture.outcome).toMatch(outcome);
});

test('entries of one index are in one column, however long their logs and texts are', () => {
  const picture = new MovingPicture(1);
  const box = (column: number, text: string) => ({ column, text, color: 1 });
  picture.boxes = { 'store 1': [box(1, 'a'), box(2, 'a long text'), box(3, 'c')], 'store 2': [box(2, 'b')] };
  const { markup } = drawTable(picture, STILL_WIDTHS.wide);
  const xOf = (text: string): string => new RegExp(`x="([\\d.]+)" y="[\\d.]+">${text}<`).exec(markup)![1]!;
  expect(xOf('b')).toBe(xOf('a long text'));
  expect(xOf('b')).not.toBe(xOf('c'));
});
