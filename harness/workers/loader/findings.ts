/** Finds everything in a solution's files that the language of solutions forbids. */
import type * as DependenciesFile from '#harness/workers/loader/dependencies';
import type { CodePlace } from '#harness/workers/loader/code-place';
import { refusalOfUse } from '#harness/workers/loader/globals';
import { sourceText } from '#harness/workers/loader/helper-files';
import type { ImportResolver } from '#harness/workers/loader/import-resolver';
import { partOfImport } from '#harness/workers/loader/import-rules';
import { originalPlaces, toJavaScript } from '#harness/workers/loader/javascript';
import { loadTool } from '#harness/workers/loader/load-tool';
import { showPath } from '#harness/workers/loader/show-path';
import { SolutionError } from '#harness/workers/loader/solution-error';
import { cached } from '#harness/workers/loader/source-cache';
import { shorten } from '#harness/verdict/verdict';

/**
 * The globals and imports of a file, with their lines in the source. The compiled code is analyzed, because that is
 * what runs. The compiler's helpers use only allowed globals.
 *
 * @throws SolutionError if the file does not compile
 */
export function dependenciesOf(file: string, source: string): readonly DependenciesFile.Dependency[] {
  return cached('dependencies', file, source, () => {
    const { findDependencies } = loadAnalysis();
    const code = toJavaScript(file, source);
    const original = originalPlaces(code);
    try {
      return findDependencies(code).map((each) => ({ ...each, ...original(each) }));
    } catch (error) {
      const { loc, pos, message } = error as SyntaxError & { loc?: CodePlace; pos: number };
      if (loc === undefined) throw error;
      const place = `${showPath(file)}:${(original(loc) ?? loc).line}`;
      const reason = describeSyntaxError(message, code.slice(0, pos));
      throw new SolutionError(`${showPath(file)} does not compile:\n${place}: ${reason}`);
    }
  });
}

/** @param before the code up to the error */
function describeSyntaxError(message: string, before: string): string {
  if (before.trimEnd().endsWith('await'))
    return 'A solution cannot use await outside of an async function. Move it into one, or use a plain import.';
  const reason = message.replace(/ \(\d+:\d+\)$/, '.');
  if (!message.includes('regular expression')) return reason;
  return `${reason} A solution cannot use modifiers such as (?i:…), or two groups of the same name.`;
}

export interface Finding {
  /** `labs/lab1/raw-api.ts:12` */
  readonly place: string;
  /** What is forbidden, and its replacement in this part. */
  readonly refusal: string;
  /** The message that the use throws, which has the advice for any part. */
  readonly thrown: string;
  /** A constant of a later part has a wrong value, and nothing throws. So such an import can cause any failure. */
  readonly isSilent: boolean;
}

/** Lists the forbidden uses in all files of a solution, so that one edit can correct them all. */
export function listFindings(resolver: ImportResolver): readonly Finding[] {
  return resolver.solutionFiles().flatMap((file) =>
    dependenciesIfCompiled(file).flatMap((dependency) => {
      const { kind, name, line } = dependency;
      const refusalIn = (folder?: string): string | undefined =>
        kind === 'import' ? resolver.refusal(name, file, folder) : refusalOfUse(dependency, folder);
      const thrown = refusalIn();
      if (thrown === undefined) return [];
      const isSilent =
        kind === 'import' && resolver.partOf(file) !== undefined && resolver.importsLaterPart(name, file);
      const refusal = refusalIn(partOfImport(resolver.importName(file)))!;
      return [{ place: `${showPath(file)}:${line}`, refusal, thrown, isSilent }];
    }),
  );
}

/** Adds the findings to the message of a failure. They replace the message if it only repeats one of them. */
export function withFindings(message: string, findings: readonly Finding[]): string {
  if (findings.length === 0) return message;
  const first = findings.some(({ thrown }) => message.endsWith(thrown)) ? [] : [message];
  const lines = findings.map(({ place, refusal }) => `${place}: ${refusal}`);
  return shorten([...first, ...new Set(lines)].join('\n'));
}

function dependenciesIfCompiled(file: string): readonly DependenciesFile.Dependency[] {
  try {
    return dependenciesOf(file, sourceText(file));
  } catch (error) {
    // The loader reports this error when a test needs the file.
    if (error instanceof SolutionError) return [];
    throw error;
  }
}

/** Loads the analysis only if a file has changed, because that takes as long as starting a small simulation. */
function loadAnalysis(): typeof DependenciesFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return loadTool(() => require('#harness/workers/loader/dependencies') as typeof DependenciesFile);
}
