import { fromCheckout } from '#cli/checkout';
import type { Course } from '#grader/catalogue/course';
import { packedGuidedStubs } from '#grader/catalogue/course-part';
import { withoutHints } from '#grader/next/hint-tag';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';

/** The text of each stub by its path: `labs/lab1/raw-api.ts`. */
export type Stubs = ReadonlyMap<string, string>;

/** The stubs whose comments have only the contract. */
export async function stubTexts(course: Course): Promise<Stubs> {
  return new Map([...(await guidedStubs(course))].map(([path, text]) => [path, withoutHints(text)]));
}

let guided: Promise<Stubs> | undefined;

/** The stubs whose comments also have hints. In a checkout they are generated, because `labs/` may have been edited. */
export async function guidedStubs(course: Course): Promise<Stubs> {
  return new Map([...(await (guided ??= readOrGenerate())), ...course.addedStubs]);
}

async function readOrGenerate(): Promise<Stubs> {
  if (IS_INSTALLED) return packedGuidedStubs();
  return fromCheckout('generateGuidedStubs')(PROJECT_ROOT);
}
