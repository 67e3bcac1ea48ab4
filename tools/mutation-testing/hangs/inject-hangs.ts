/** Puts a promise that is never resolved at each `await` of a solution, and judges the mark of the first failure. */
import { join } from 'node:path';

import ts from 'typescript';

import { EDITION } from '#grader/catalogue/course';
import type { Files } from '#grader/mutants/files';
import { type PlannedTest, select } from '#grader/run/plan/plan';
import { runTests } from '#grader/run/run-tests';
import { failureView } from '#harness/report/failure-view';
import { PARTS } from '#kit/parts';

import { type ExplainOptions, reportOf, writeSolution } from '../explanations/explain-mutant';

/** A file in which one `await` never ends. */
export interface Hang {
  /** `lab1/raw-api.ts`. */
  readonly path: string;
  readonly line: number;
  readonly source: string;
}

export interface HangResult {
  /** `lab1/raw-api.ts:111`. */
  readonly place: string;
  /** The first test that has failed. */
  readonly test?: string;
  /** `there` is a fact or a guess at the `await`. `fact elsewhere` includes a broken clause. */
  readonly outcome: 'passes' | 'there' | 'no mark' | 'guess elsewhere' | 'fact elsewhere';
}

/** The operand is still evaluated, as when a student wraps a call in a promise and forgets to call `resolve`. */
export function injectHangs(files: Files): Hang[] {
  const sources = [...files].filter(([path]) => !path.endsWith('.test.ts'));
  return sources.flatMap(([path, text]) => {
    const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true);
    return operandsIn(file).map((operand) => {
      const line = file.getLineAndCharacterOfPosition(operand.parent.getStart()).line + 1;
      const hanging = `(void (${operand.getText()}), new Promise<never>(() => {}))`;
      const awaited = ts.isForOfStatement(operand.parent) ? `await ${hanging}` : hanging;
      return { path, line, source: text.slice(0, operand.getStart()) + awaited + text.slice(operand.getEnd()) };
    });
  });
}

/** The operands of `await`, and the iterables of `for await`. */
function operandsIn(node: ts.Node): ts.Expression[] {
  const isAwait = ts.isAwaitExpression(node) || (ts.isForOfStatement(node) && node.awaitModifier !== undefined);
  return [...(isAwait ? [node.expression] : []), ...node.getChildren().flatMap(operandsIn)];
}

export async function explainHang({ path, line, source }: Hang, options: ExplainOptions): Promise<HangResult> {
  const place = `${path}:${line}`;
  const home = join(options.folder, 'hangs', `${path}-${line}-${source.indexOf('new Promise<never>')}`);
  const folders = writeSolution(home, new Map([...options.files, [path, source]]), options);
  for (const plan of plansFor(path.split('/')[0]!)) {
    const [run] = await runTests(options.pool, folders, [plan], { course: EDITION });
    if (run!.verdict() === 'pass' || run!.smallestFailure!.failure.property === 'coverage') continue;
    const report = reportOf(run!, home);
    const view = report && failureView(report);
    const mark = view?.clause ?? view?.line;
    const failed = { place, test: plan.test.id };
    if (mark === undefined) return { ...failed, outcome: 'no mark' };
    if (`/${mark.place.file}:${mark.place.line}`.endsWith(`/${place}`)) return { ...failed, outcome: 'there' };
    return { ...failed, outcome: mark.kind === 'guess' ? 'guess elsewhere' : 'fact elsewhere' };
  }
  return { place, outcome: 'passes' };
}

/**
 * The first seeds of the tests of a folder, and then all their seeds. The parts of a required lab build on each other,
 * so the later ones count, too. A test on real sockets has no run that could be repeated.
 */
function plansFor(folder: string): PlannedTest[] {
  const at = PARTS.findIndex((part) => part.folder === folder);
  const { lab, optional } = PARTS[at]!;
  const parts = PARTS.slice(at).filter((part) => (optional === true ? part.folder === folder : part.lab === lab));
  const { tests } = select({ parts: parts.map(({ name }) => name) }, EDITION);
  const simulated = tests.filter(({ test }) => test.kind === 'simulated');
  return [...simulated.map((plan) => ({ ...plan, seeds: 1 })), ...simulated];
}
