/**
 * Goal: no screen changes unnoticed. Method: compare what the commands print with their golden files.
 * `npm run record:screens` rewrites them. Read each change before you commit it.
 *
 * The same commands write reports, so this file also compares the picture of each report with its trace.
 */
import { falseClaimsIn } from '#harness/report/testing/check-picture';
import { ScreenMaker, recordedNames, recordedScreen } from '#tools/screens/screens';

let maker: ScreenMaker;
beforeAll(() => void (maker = new ScreenMaker()));
afterAll(() => maker.close());

test.each(recordedNames())('%s is printed as it was recorded, and its picture agrees with its trace', async (name) => {
  const { text, reports } = await maker.make(name);
  expect(text).toBe(recordedScreen(name));
  expect(reports.flatMap(falseClaimsIn)).toEqual([]);
  expect(reports.length > 0).toBe(!name.startsWith('exam/'));
});
