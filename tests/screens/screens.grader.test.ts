/**
 * Goal: no screen changes unnoticed. Method: compare what the commands print with their golden files.
 * `npm run record:screens` rewrites them. Read each change before you commit it.
 *
 * The same commands write reports, so this file also compares the picture of each report with its trace.
 */
import { falseClaimsIn } from '#harness/report/testing/check-picture';
import { makeScreens, recordedNames, recordedScreen } from '#tools/screens/screens';

/** One hook makes all screens. Each needs a command, which takes several seconds. */
const TIMEOUT_PER_SCREEN_MS = 30_000;
jest.setTimeout(TIMEOUT_PER_SCREEN_MS * recordedNames().length);

const screens = new Map<string, string>();
/** The false claims of each report, by screen. */
const pictures = new Map<string, string[][]>();
beforeAll(() =>
  makeScreens(recordedNames(), (name, text, reports) => {
    screens.set(name, text);
    pictures.set(name, reports.map(falseClaimsIn));
  }),
);

test.each(recordedNames())('%s is printed as it was recorded', (name) => {
  expect(screens.get(name)).toBe(recordedScreen(name));
});

test('the picture of each report agrees with its trace', () => {
  expect([...pictures.values()].flat().length).toBeGreaterThan(screens.size / 2);
  expect([...pictures].flatMap(([name, claims]) => claims.flat().map((claim) => `${name}, ${claim}`))).toEqual([]);
});
