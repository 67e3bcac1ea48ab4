/**
 * Goal: after any sequence of edits, a watch shows what a new process shows: the same failure, lines, story and hash.
 * Method: a seed draws the edits. After each, compare one long-lived process with a new one that remembers no result.
 * `EDITS=200` with `--testTimeout=7200000` makes more edits, and `SEED=2` others.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { on, once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { editedPaths } from '#grader/mutants/edits';
import { mutatedFiles } from '#grader/mutants/inject-mutant';
import { findMutants } from '#grader/mutants/mutants';
import { TYPESCRIPT_HOOK } from '#grader/root';
import { partOf } from '#grader/run/gates';
import { purpose } from '#harness/simulation/choices/choices';
import { SeededChoices } from '#harness/simulation/choices/seeded';
import { writeFiles } from '#server/system/files';

const EDITS = Number(process.env['EDITS'] ?? 0);

/** Each task is named by one of its tests. Its tests call the function `inside` of `file`. */
const TASKS = [
  { test: 'lab1/put-then-get', file: 'lab1/raw-api.ts', inside: 'rawPut', edits: EDITS || 14 },
  {
    test: 'lab2ab/conflicts',
    file: 'lab2a/replication.ts',
    inside: 'handleAppend',
    earlier: 'lab2aa',
    edits: EDITS || 4,
  },
  { test: 'lab2b/one-store', file: 'lab2b/apply.ts', inside: 'applyCommitted', earlier: 'lab2ab', edits: EDITS / 20 },
].filter(({ edits }) => edits >= 1);

interface Edit {
  /** The test that kills the mutant is in this part. Default: the code has no mutant. */
  readonly bugIn?: 'task' | 'earlier';
  readonly top?: string;
  readonly statement?: string;
  readonly helper?: string;
  /** Whether the next save comes before the result. */
  readonly isInterrupted?: boolean;
}

const USES_HELPER = { top: "import { help } from '../helper';", statement: 'help();' };

/** An exception shows whether its stack has the lines of today's text. */
const KINDS: Readonly<Record<string, Edit>> = {
  bug: { bugIn: 'task' },
  exception: { statement: "throw new Error('mine');" },
  'new helper': { ...USES_HELPER, helper: "export function help(): void {\n  throw new Error('help');\n}" },
  'deleted helper': USES_HELPER,
  'syntax error': { statement: 'const = ;' },
  'interrupted loop': { statement: 'for (;;);', isInterrupted: true },
  'variable in a module': { top: 'let calls = 0;', statement: 'if (++calls === 3) throw new Error(String(calls));' },
  'interrupted bug': { bugIn: 'task', isInterrupted: true },
  'bug in an earlier part': { bugIn: 'earlier', statement: "console.log('here');" },
  correction: {},
  'correct helper': { ...USES_HELPER, helper: 'export function help(): void {}', bugIn: 'task' },
};

/** The grade needs ten seconds to be sure, so this edit is rare. */
const ENDLESS_LOOP: Edit = { statement: 'for (;;);' };

function startRounds(home: string, testId: string, workers: number, env: object): ChildProcess {
  const options = { cwd: home, execArgv: ['-r', TYPESCRIPT_HOOK], env: { ...process.env, ...env } };
  return fork(join(__dirname, 'testing', 'watch-rounds.ts'), [testId, String(workers)], options);
}

async function shownAfter(save: number, child: ChildProcess): Promise<unknown> {
  child.send(save);
  for await (const [message] of on(child, 'message', { close: ['exit'] })) {
    const answer = message as { save: number; shown: unknown };
    if (answer.save === save) return answer.shown;
  }
  throw new Error('the watch has ended');
}

async function stop(child: ChildProcess): Promise<void> {
  if (!child.connected) return;
  child.disconnect();
  await once(child, 'exit');
}

test.each(TASKS)('after each of $edits edits, a watch of $test shows what a new process shows', async (task) => {
  const home = mkdtempSync(join(tmpdir(), 'typekv-warm-'));
  const choices = new SeededChoices(Number(process.env['SEED'] ?? 1), task.test);
  let draws = 0;
  const draw = (bound: number): number => choices.choose(purpose('edit'), 0, draws++, bound);
  const mutantsOf = (part: string) =>
    findMutants().filter(
      ({ kill, edits }) =>
        kill && partOf(kill.test) === part && editedPaths(edits).every((path) => path.startsWith('reference/')),
    );
  const mutants = { task: mutantsOf(partOf(task.test)), earlier: mutantsOf(task.earlier ?? partOf(task.test)) };

  const write = ({ bugIn, top = '', statement = '', helper }: Edit): string => {
    const mutant = bugIn && mutants[bugIn][draw(mutants[bugIn].length)]!;
    const files = new Map(mutatedFiles(mutant ?? { edits: [] }));
    // There are few shifts of the lines, so that earlier texts come back.
    const [path, shift] = [`reference/${task.file}`, '\n'.repeat(draw(3))];
    const text = files
      .get(path)!
      .replace(new RegExp(`function ${task.inside}\\(.*\\{\\n`), (head) => `${head}${statement}\n`);
    files.set(path, `${top}${shift}${text}`);
    writeFiles(home, files);
    rmSync(join(home, 'reference', 'helper.ts'), { force: true });
    if (helper !== undefined) writeFileSync(join(home, 'reference', 'helper.ts'), `${shift}${helper}`);
    return mutant?.id ?? '';
  };

  write({});
  const warm = startRounds(home, task.test, 2, { CI: '' });
  try {
    let kinds: [string, Edit][] = [];
    for (let save = 0; save < task.edits; save++) {
      // Each kind comes once before any comes again.
      if (kinds.length === 0) kinds = Object.entries(KINDS);
      const [kind, edit] = save % 50 === 49 ? ['endless loop', ENDLESS_LOOP] : kinds.splice(draw(kinds.length), 1)[0]!;
      const about = { save, kind, mutant: write(edit) };
      if (edit.isInterrupted === true) {
        warm.send(save);
        await sleep(draw(1_000));
        continue;
      }
      const cold = startRounds(home, task.test, 1, { CI: '1' });
      const [shown, expected] = await Promise.all([
        shownAfter(save, warm),
        shownAfter(save, cold).finally(() => stop(cold)),
      ]);
      expect({ ...about, shown }).toEqual({ ...about, shown: expected });
      if (edit.statement?.includes('throw') === true) expect(shown).toMatchObject({ verdict: 'crash' });
    }
  } finally {
    await stop(warm);
    rmSync(home, { recursive: true });
  }
});
