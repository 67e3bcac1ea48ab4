/** `npm run record:lab-api` records the types of this checkout's API of labs, for the next release. */
import { PROJECT_ROOT } from '#grader/root';

import { labApiFile, recordLabApi } from './lab-api';
import { readJson, releaseCommits } from './names';

const { version } = readJson<{ version: string }>(PROJECT_ROOT, 'package.json');
if (releaseCommits().has(version)) {
  console.error(`Version ${version} was released, so its record cannot change. Set a new version in package.json.`);
  process.exit(2);
}
recordLabApi(PROJECT_ROOT, labApiFile(version));
console.log(`Recorded ${labApiFile(version)}.`);
