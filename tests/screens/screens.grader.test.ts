/**
 * Goal: no screen changes unnoticed. Method: compare what the commands print with the golden files in this folder.
 * `npm run record:screens` rewrites them. Read each change before you commit it.
 */
import { makeScreens, recordedNames, recordedScreen } from '#tools/screens/screens';

jest.setTimeout(1_800_000);

const screens = new Map<string, string>();
beforeAll(() => makeScreens(recordedNames(), (name, text) => screens.set(name, text)));

test.each(recordedNames())('%s is printed as it was recorded', (name) => {
  expect(screens.get(name)).toBe(recordedScreen(name));
});
