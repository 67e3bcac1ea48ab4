/**
 * `npm run record:screens [NAME…]` rewrites the golden screens whose names begin like this, or all of them. A name that
 * matches none adds a screen.
 */
import { printError } from '#cli/print';
import { PROJECT_ROOT } from '#grader/root';
import { writeFiles } from '#server/system/files';

import { ScreenMaker, recordedNames, screenFile } from './screens';

async function main(beginnings: readonly string[]): Promise<void> {
  const names = beginnings.flatMap((beginning) => {
    const known = recordedNames().filter((name) => name.startsWith(beginning));
    return known.length > 0 ? known : [beginning];
  });
  const maker = new ScreenMaker();
  try {
    for (const name of names) writeFiles(PROJECT_ROOT, new Map([[screenFile(name), (await maker.make(name)).text]]));
  } finally {
    maker.close();
  }
}

const named = process.argv.slice(2);
main(named.length > 0 ? named : ['']).catch((error: unknown) => {
  printError(String(error));
  process.exitCode = 1;
});
