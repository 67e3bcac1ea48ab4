/** Finds the mistakes in a lab's folder that need no run. */
import { dirname, join, resolve, sep } from 'node:path';

import ts from 'typescript';

import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import type { OwnLabSource } from '#grader/catalogue/own-labs';
import { descendants } from '#grader/diagnosis/javascript-slips/syntax';
import { parse } from '#grader/exam/source';
import { quantity } from '#kit/quantity';
import { isBelow } from '#server/system/paths';
import { readLabFile, shown } from '#teach/labs/lab-folder';
import { projectOfTests, solutionsOf } from '#teach/labs/lab-projects';
import { pageProblems } from '#teach/labs/page/lab-pages';

import { SolutionCompiler, compileErrors } from './compiler';
import { adviseEditorPaths, neededLabs, unlistedImports } from './needs';
import { type Detail, type Section, sectionOf } from './report';
import { TestCode, at } from './test-code';

export interface Surroundings {
  readonly course: string;
  readonly part: CoursePart;
  /** The files that assignments list as tests. */
  readonly listed: readonly string[];
  /** The folder of the generated stubs; `undefined` if the tests do not load. */
  readonly stubs: string | undefined;
  /** The course with the tests; `undefined` if they do not load. */
  readonly tested: Course | undefined;
}

export function checkFolder(lab: OwnLabSource, { course, part, listed, stubs, tested }: Surroundings): Section[] {
  const needed = neededLabs(part);
  const unlisted = unlistedImports(part);
  // The compiler would report an unlisted import again, without its cause.
  const solutionErrors = unlisted.length > 0 ? unlisted : new SolutionCompiler(lab, solutionsOf(needed)).errors();
  const neededStubs = Object.fromEntries(needed.map(({ name }) => [name, join(stubs ?? '', '..', name)]));
  // A stub would repeat each wrong type of the solution.
  const stubErrors =
    stubs === undefined || solutionErrors.length > 0 ? [] : new SolutionCompiler(lab, neededStubs, stubs).errors();
  const program = createProgram(projectOfTests(lab, solutionsOf(needed)), lab.folder, listed);
  const home = dirname(resolve(course));
  const code = new TestCode(program, lab, [lab.tests, ...listed], (file) => isTestFile(file, home, [lab, ...needed]));
  const properties = code.checkProperties(readLabFile(lab.page));
  const mistakes = [
    ...solutionErrors,
    ...stubErrors.map(({ text }) => ({ text: `${text} This file is a generated stub, so correct the solution.` })),
    ...(tested === undefined ? [] : [...lostExports(lab, tested), ...mistakesInPage(lab, tested)]),
    ...compileErrors(program, code.files),
    ...code.mistakes(),
    ...properties.wrong,
    ...(tested === undefined ? [] : unlistedTests(code, [lab.tests, ...listed], course, tested)),
  ].sort((left, right) => left.text.localeCompare(right.text, 'en', { numeric: true }));
  const failed = `The folder has ${quantity(mistakes.length, 'mistake')}:`;
  const sections = [sectionOf(mistakes, { ok: 'The files have no mistakes.', failed }), ...adviseEditorPaths(part)];
  if (properties.unknown.length === 0) return sections;
  const summary = 'These properties are computed, so check yourself that they are headings:';
  return [...sections, { status: 'advice', summary, details: properties.unknown }];
}

function mistakesInPage({ name }: OwnLabSource, course: Course): Detail[] {
  const problems = pageProblems(name, course);
  return problems.map(({ file, line, message }) => ({ text: `${shown(file)}:${line}: ${message}` }));
}

function isTestFile(file: string, home: string, labs: readonly OwnLabSource[]): boolean {
  const path = resolve(file);
  const isOfPackage = path.slice(home.length).split(sep).includes('node_modules');
  return isBelow(home, path) && !isOfPackage && !labs.some(({ solution }) => isBelow(solution, path));
}

function createProgram(project: object, folder: string, moreFiles: readonly string[]): ts.Program {
  const { fileNames, options } = ts.parseJsonConfigFileContent(project, ts.sys, folder);
  return ts.createProgram([...fileNames, ...moreFiles], options, ts.createCompilerHost(options, true));
}

/** The generator of stubs leaves out an exported variable, because its value could reveal the solution. */
function lostExports(lab: OwnLabSource, course: Course): Detail[] {
  return course
    .part(lab.name)!
    .hintedSources()
    .flatMap(([path, stub]) => {
      const file = join(lab.solution, path);
      const kept = exportedVariables(stub).map(({ name }) => name.getText());
      const lost = exportedVariables(readLabFile(file)).filter(({ name }) => !kept.includes(name.getText()));
      return lost.map((variable) => {
        const advice = ts.isFunctionLike(variable.initializer)
          ? "Write it as 'export function'."
          : 'To hand it out, add the doc comment /** @given */. Otherwise do not export it from this file.';
        return at(variable, `the stub for students lacks ${variable.name.getText()}. ${advice}`, file);
      });
    });
}

function exportedVariables(text: string): ts.VariableDeclaration[] {
  return descendants(parse(text))
    .filter(ts.isVariableDeclaration)
    .filter((variable) => (ts.getCombinedModifierFlags(variable) & ts.ModifierFlags.Export) !== 0);
}

/** A helper may declare tests in a function that a listed file calls. Its top level declares none that would run. */
function unlistedTests(code: TestCode, listed: readonly string[], course: string, { files }: Course): Detail[] {
  const loaded = Object.keys(files!.sources).map((path) => resolve(dirname(course), path));
  return code.files.flatMap((file) => {
    const path = resolve(file.fileName);
    const isLost = (test: ts.Node): boolean => !loaded.includes(path) || !ts.findAncestor(test, ts.isFunctionLike);
    const lost = listed.includes(path) ? undefined : code.testsIn(file).find(isLost);
    const advice = `List the file under the key tests of an assignment in ${course}.`;
    return lost === undefined ? [] : at(lost, `the tests of this file never run. ${advice}`);
  });
}
