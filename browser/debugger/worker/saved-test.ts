import type { End, NamedFile } from '#cli/debug/messages';
import type { Course } from '#grader/catalogue/course';
import type { ReplayFile } from '#grader/run/plan/replay-file';

import { literal } from './literal';

export interface TestedRun {
  readonly replay: ReplayFile;
  readonly title: string;
  readonly end: End;
  /** One line of text for each decision, which says what the decision did. */
  readonly did: readonly string[];
}

/**
 * Generates a jest test for the student's project. It replays the run with `typekv grade --replay`, and fails until the
 * bug is fixed.
 */
export function savedTest({ replay, title, end, did }: TestedRun, course: Course): NamedFile {
  const [part = '', name = ''] = replay.test.split('/');
  // A test of the production suite belongs to no part, and so has no folder in labs/. Use the first part's folder then.
  const { folder } = course.part(part) ?? course.parts[0]!;
  const { decisions = [], ...variation } = replay.variation;
  const file = `${name}-debugged.test.ts`;
  const lines = decisions.flatMap((decision, i) => [`  // ${inComment(did[i]!)}`, `  ${literal(decision)},`]);
  const fields = Object.entries(variation).map(([field, value]) => `${field}: ${literal(value)}`);
  const text = `/**
 * A run of the test ${replay.test} that was found in the debugger. It violated: ${inComment(end.property)}.
 * Save this file in labs/${folder}/, and run it: npx jest labs/${folder}/${file}
 */
import { execSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * What happens instead of the earliest event, by the number of the event. Only the decisions that the failure needs.
 */
const decisions: object[] = [${lines.map((line) => `\n${line}`).join('')}${lines.length === 0 ? '' : '\n'}];

const run = {
  schema: 1,
  test: ${literal(replay.test)},
  seed: ${replay.seed},
  variation: { ${[...fields, 'decisions'].join(', ')} },
};

test(${literal(title)}, () => {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-run-'));
  const file = join(folder, 'run.replay.json');
  writeFileSync(file, JSON.stringify(run));
  try {
    execSync(\`npx typekv grade ${part} --replay "\${file}" --report "\${folder}" --no-type-check\`, \
{ encoding: 'utf8', stdio: 'pipe' });
  } catch (error) {
    throw new Error((error as { stdout: string }).stdout);
  } finally {
    rmSync(folder, { recursive: true });
  }
}, 60_000);
`;
  return { name: file, text };
}

/** Escapes a text so that it cannot end the comment in which it is placed. */
function inComment(text: string): string {
  return text.replaceAll(/\s+/g, ' ').replaceAll('*/', '* /');
}
