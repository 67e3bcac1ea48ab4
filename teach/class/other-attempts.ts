/** Looks into the attempts that do not count by the rules: for the path that `use` names, and for forgotten code. */
import { isAbsolute } from 'node:path';

import { isNamedBy } from '#teach/course/counting-work';
import { isRepositoryAddress, withoutCredentials } from '#teach/hand-in/git-addresses';
import type { HandIn } from '#teach/hand-in/hand-in';

import type { Attempt, Student } from './downloads/student';
import type { Submission } from './submission';

type ReadAttempt = (attempt: Attempt) => Promise<HandIn>;

/** The attempts that have the path `use`. Those in which it names an uploaded file itself come first. */
export async function attemptsNamedBy(
  use: string | undefined,
  { attempts }: Student,
  read: ReadAttempt,
): Promise<readonly Attempt[]> {
  const byName = attempts.filter((attempt) => isNamedBy(use, attempt));
  if (use === undefined || attempts.length === 1 || isAbsolute(use) || isRepositoryAddress(use)) return byName;
  for (const candidates of [byName, attempts.filter((attempt) => !byName.includes(attempt))]) {
    const found: Attempt[] = [];
    for (const attempt of candidates) if ((await read(attempt)).lacksChoice !== true) found.push(attempt);
    if (found.length > 0) return found;
  }
  return byName;
}

/**
 * A student who uploads only a report after the project, or an old copy, gets no 0 without the instructor.
 * @param partCount the number of graded parts
 */
export async function withEarlierCode(
  submission: Submission,
  { attempts }: Student,
  partCount: number,
  read: ReadAttempt,
): Promise<Submission> {
  const { problem, attempt: counted, partsWithWork: own = [] } = submission;
  if (problem?.state === 'ambiguous') return submission;
  for (let number = counted!.number - 1; number >= 1 && own.length < partCount; number--) {
    const attempt = attempts[number - 1]!;
    const earlier = await read(attempt);
    const part = earlier.partsWithWork?.find((name) => !own.includes(name));
    // It is not known on which parts an ambiguous attempt has work.
    const hasMore = part !== undefined || (own.length === 0 && earlier.problem?.state === 'ambiguous');
    const path = hasMore ? pathOfCode(attempt, earlier) : undefined;
    if (path === undefined) continue;
    const lack = problem?.reason ?? `Attempt ${counted!.number} has no work on ${part ?? 'the graded parts'}.`;
    const reason =
      `${lack} Attempt ${number} has work. ` +
      `To grade it, add this to the student's entry in the course file: use: ${JSON.stringify(path)}`;
    return {
      ...submission,
      files: new Map(),
      partsWithWork: undefined,
      timing: undefined,
      problem: { state: problem?.state ?? 'ambiguous', reason },
    };
  }
  return submission;
}

/** What `use` must say to choose the code of an attempt; `undefined` if it has none. */
function pathOfCode({ items }: Attempt, { account }: HandIn): string | undefined {
  const paths = account.filter(({ use }) => use !== 'ignored').map(({ path }) => `${path}/`);
  const item = items.find(({ source }) => paths.some((path) => path.startsWith(`${source.normalize('NFC')}/`)));
  if (item === undefined) return undefined;
  return item.kind === 'path' ? item.source : withoutCredentials(item.address);
}
