import type { End, NamedFile } from '#cli/debug/messages';
import type { Course } from '#grader/catalogue/course';
import type { ReplayFile } from '#grader/run/plan/replay-file';
import { combineHashes } from '#harness/trace/hash';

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
  const [part = ''] = replay.test.split('/');
  // A test of the production suite belongs to no part, and so has no folder in labs/. Use the first part's folder then.
  const { folder } = course.part(part) ?? course.parts[0]!;
  const { decisions = [], ...variation } = replay.variation;
  const file = `${savedName(replay)}.test.ts`;
  const lines = decisions.flatMap((decision, i) => [`  // ${inComment(did[i]!)}`, `  ${literal(decision)},`]);
  const fields = Object.entries(variation).map(([field, value]) => `${field}: ${literal(value)}`);
  const base = `reports/${savedName(replay)}-test`;
  const passes =
    decisions.length === 0
      ? "const passes = result?.verdict === 'pass';"
      : '// Other code has other events, so the same decisions may keep it from making progress.\n' +
        "  const passes = result?.verdict === 'pass' || result?.failure?.rule === 'liveness';";
  const text = `/**
 * A run of the test ${replay.test} that was found in the debugger. It violated: ${inComment(end.property)}.
 * Save this file in labs/${folder}/, and run it: npx jest labs/${folder}/${file}
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';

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

const REPLAY = ${literal(`${base}.replay.json`)};
const RESULT = ${literal(`${base}.json`)};

test(${literal(title)}, () => {
  mkdirSync('reports', { recursive: true });
  writeFileSync(REPLAY, JSON.stringify(run));
  rmSync(RESULT, { force: true });
  const command = \`npx typekv grade ${part} --replay \${REPLAY} --json \${RESULT} --no-type-check\`;
  const { stdout, stderr } = spawnSync(command, { shell: true, encoding: 'utf8' });
  const result = existsSync(RESULT) ? JSON.parse(readFileSync(RESULT, 'utf8')).parts[0].tests[0] : undefined;
  ${passes}
  if (!passes) throw new Error(stdout + stderr);
}, 60_000);
`;
  return { name: file, text };
}

/** The name of a saved run, without an extension. It has a hash of the run, so that no other run replaces the file. */
export function savedName(replay: ReplayFile): string {
  return `${replay.test.replace('/', '-')}-debugged-${combineHashes([JSON.stringify(replay)]).slice(0, 6)}`;
}

/** Escapes a text so that it cannot end the comment in which it is placed. */
function inComment(text: string): string {
  return text.replaceAll(/\s+/g, ' ').replaceAll('*/', '* /');
}
