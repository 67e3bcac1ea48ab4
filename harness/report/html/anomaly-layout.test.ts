/**
 * Goal: the picture of an anomaly fits on a wide and on a narrow screen, and its lanes are in the order of the
 * timestamps.
 */
import { sampleAnomaly } from '#harness/report/testing/sample-anomaly';

import { type AnomalyLayout, type PlacedText, layOutAnomaly } from './anomaly-layout';

function textsOf({ keys, lanes, arrows }: AnomalyLayout): PlacedText[] {
  const ofKeys = keys.flatMap(({ title, versions }) => [title, ...versions.flatMap(({ value }) => value ?? [])]);
  return [
    ...ofKeys,
    ...lanes.flatMap(({ title, operations }) => [title, ...operations]),
    ...arrows.map(({ label }) => label),
  ];
}

describe.each([372, 1080])('with %s pixels', (width) => {
  const layout = layOutAnomaly(sampleAnomaly(), width);

  test('every text begins and ends in the picture', () => {
    for (const { x, y, text } of textsOf(layout)) {
      expect([text, x >= 0 && x + text.length * 6 <= width && y <= layout.height]).toEqual([text, true]);
    }
  });

  test('later timestamps are further right, and a bar leads from the start to the commit', () => {
    const xs = layout.moments.map(({ x }) => x);
    expect(xs).toEqual([...xs].sort((left, right) => left - right));
    expect(layout.lanes.map(({ from, to }) => [from, to])).toEqual([
      [xs[1], xs[3]],
      [xs[2], xs[4]],
    ]);
    expect(layout.keys[0]!.versions.map(({ x }) => x)).toEqual([xs[0], xs[3], xs[4]]);
  });

  test('the texts of different lanes have lines of their own', () => {
    const lines = layout.lanes.flatMap(({ title, operations }) => [title, ...operations]).map(({ y }) => y);
    expect(new Set(lines).size).toBe(lines.length);
  });

  test('the line of the snapshot is at the start of the transaction with the wrong read', () => {
    expect(layout.snapshot).toEqual({ x: layout.lanes[1]!.from, bottom: layout.lanes[1]!.y });
  });
});

test('a value is left out only if there is no space', () => {
  const firstValue = (width: number) =>
    layOutAnomaly(sampleAnomaly('a key with a long name'), width).keys[0]!.versions[0]!.value?.text;
  expect([firstValue(1080), firstValue(372)]).toEqual(['"old a key with a long name"', undefined]);
});
