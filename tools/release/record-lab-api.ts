/** `npm run record:lab-api` records the types of this checkout's API of labs. */
import { PROJECT_ROOT } from '#grader/root';

import { CURRENT_LAB_API, recordLabApi } from './lab-api';

recordLabApi(PROJECT_ROOT, CURRENT_LAB_API);
console.log(`Recorded ${CURRENT_LAB_API}.`);
