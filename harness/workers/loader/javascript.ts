import { SourceMap, type SourceMapPayload } from 'node:module';
import { stripVTControlCharacters } from 'node:util';
import { Script } from 'node:vm';

import { install, wrapCallSite } from '@cspotcode/source-map-support';

import type { CodePlace } from '#harness/workers/loader/code-place';
import { CompiledFiles } from '#harness/workers/loader/compiled-files';
import { loadCompiler, runCompiler } from '#harness/typescript/load-compiler';
import { loadTool } from '#harness/workers/loader/load-tool';
import { doesNotCompile } from '#harness/workers/loader/solution-error';
import { cached, keepValuesIn } from '#harness/workers/loader/source-cache';
import type * as TranspileFile from '#harness/workers/loader/transpile';
import type * as UnquotableFile from '#harness/workers/loader/assumed/unquotable';

/**
 * Compiles TypeScript in Node, runs the result, and maps positions in the compiled code back to the source.
 * `browser/host/javascript.ts` does the same in a browser.
 */

interface CompiledSource {
  readonly code: string;
  /**
   * The source map. Files with identical text share one compilation, so `sources` names whichever of them was compiled
   * first.
   */
  readonly map: SourceMapPayload;
}

keepValuesIn(new CompiledFiles());

/** The compiled code of each file. Its source map translates stack traces to source lines. */
const compiledCode = new Map<string, string>();

/** Whether a file was evaluated with another source map since a stack was last formatted. */
let hasNewMaps = false;

/**
 * Evaluates an expression. Stack traces attribute it to `file`.
 * @param isSecret whether no error may quote the text
 */
export function evaluate(file: string, text: string, isSecret = false): unknown {
  const expression = isSecret
    ? cached('unquotable', file, text, () => loadUnquotable().unquotable(text, inlineMapOf(text)))
    : text;
  const before = compiledCode.get(file);
  hasNewMaps ||= before !== undefined && inlineMapOf(before) !== inlineMapOf(expression);
  compiledCode.set(file, expression);
  return new Script(expression, { filename: file }).runInThisContext() as unknown;
}

/** Loads the rewriting only if a file has changed, because its parser takes long to load. */
function loadUnquotable(): typeof UnquotableFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return loadTool(() => require('#harness/workers/loader/assumed/unquotable') as typeof UnquotableFile);
}

/**
 * Maps a position in the output of `toJavaScript` to a line of the TypeScript file. Lines count from 1, `column` from
 * 0.
 */
export function originalLine(code: string, line: number, column: number): number | undefined {
  return originalPlaces(code)({ line, column })?.line;
}

/** Maps places in the code that `toJavaScript` made to places in the TypeScript file. */
export function originalPlaces(code: string): (place: CodePlace) => CodePlace | undefined {
  const map = inlineMapOf(code);
  if (map === undefined) return () => undefined;
  const places = new SourceMap(JSON.parse(Buffer.from(map, 'base64').toString()) as SourceMapPayload);
  return ({ line, column }) => {
    const entry = places.findEntry(line - 1, column);
    return 'originalLine' in entry ? { line: entry.originalLine + 1, column: entry.originalColumn } : undefined;
  };
}

/** The source map at the end of compiled code, in Base64. Only the end of a wrapper may follow it. */
function inlineMapOf(code: string): string | undefined {
  return /sourceMappingURL=data:application\/json[^,]*;base64,([\w+/=]+)\s*(?:\}.*)?$/.exec(code)?.[1];
}

/**
 * The compiled code with its source map inline. Other files in the folder, such as a `package.json`, do not matter: a
 * part is always compiled as a module of CommonJS.
 */
export function toJavaScript(file: string, source: string): string {
  const compiled = cached('code', file, source, () => toCommonJs(file, source));
  return withInlineMap(file, compiled);
}

function withInlineMap(file: string, compiled: CompiledSource): string {
  const map = JSON.stringify({ ...compiled.map, sources: [file] });
  return `${compiled.code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`;
}

/** The code as an ECMAScript module, whose imports and exports are easier to analyze than those of CommonJS. */
export function withoutTypes(file: string, source: string): string {
  return withInlineMap(file, transform(file, source, 'es6'));
}

/** The helpers that swc adds for decorators and for `using`. */
const UNRELIABLE_HELPER = /^function (?:_apply_decs_|_ts_dispose_resources)/m;

const NAMESPACE = /\bnamespace\s+\S+\s*\{/;

/**
 * swc compiles most files, because it loads ten times faster than TypeScript. But its code throws a `ReferenceError`
 * for a namespace that is declared twice, for a decorated private accessor, and if both a block and its disposal fail.
 */
function toCommonJs(file: string, source: string): CompiledSource {
  const compiled = transform(file, source, 'commonjs');
  if (!UNRELIABLE_HELPER.test(compiled.code) && !NAMESPACE.test(source)) return compiled;
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { transpile } = loadTool(() => require('#harness/workers/loader/transpile') as typeof TranspileFile);
  const { outputText, sourceMapText } = transpile(withoutShebang(source), { sourceMap: true, inlineSources: true });
  const code = outputText.slice(0, outputText.lastIndexOf('//# sourceMappingURL='));
  return { code, map: JSON.parse(sourceMapText!) as SourceMapPayload };
}

/** Turns a shebang line into a comment instead of removing it, so that the line numbers stay correct. */
function withoutShebang(source: string): string {
  return source.replace(/^#!/, '//');
}

function transform(file: string, source: string, type: 'commonjs' | 'es6'): CompiledSource {
  // The compiler is loaded only if a file has changed, because loading takes a tenth of a worker's startup time.
  const compiler = loadTool(loadCompiler);
  try {
    const { code, map } = runCompiler(compiler, withoutShebang(source), {
      jsc: {
        parser: { syntax: 'typescript', decorators: true },
        transform: { decoratorVersion: '2023-11' },
        // For an older target, swc would rewrite regular expressions, which a browser runs as they are written.
        target: 'esnext',
      },
      module: { type },
      filename: file,
      sourceMaps: true,
      swcrc: false,
      configFile: false,
    });
    return { code, map: JSON.parse(map!) as SourceMapPayload };
  } catch (error) {
    const message = messageOf(error);
    // swc gives the place only in the heading of its excerpt: `,-[FILE:LINE:COLUMN]`.
    const [, line] = /^ *,-\[.*:(\d+):\d+\]$/m.exec(message) ?? [];
    throw doesNotCompile(file, line === undefined ? undefined : Number(line), message);
  }
}

/**
 * Makes stack traces of compiled files show source positions. Call it once per process, before `Error` is frozen. It
 * extends the mapping that the compiler hook installed.
 *
 * The library caches one source map per path, which is wrong after an edit. It can empty its cache only before every
 * stack that it formats, which would parse several maps for each error. So its formatter is called only to empty the
 * cache, and the stacks are formatted here, frame by frame.
 */
export function mapStacks(): void {
  const retrieveFile = (path: string): string => compiledCode.get(path) ?? '';
  install({ environment: 'node', retrieveFile, emptyCacheBetweenOperations: true });
  const emptyCache = Error.prepareStackTrace.bind(Error);
  Error.prepareStackTrace = (error, frames) => {
    if (hasNewMaps) emptyCache(error, []);
    hasNewMaps = false;
    return [Error.prototype.toString.call(error), ...mapFrames(frames)].join('\n    at ');
  };
}

/** The library takes a function's name from the line that calls it, so it needs the caller's position. */
interface MappingState {
  nextPosition: unknown;
  curPosition: unknown;
}

function mapFrames(frames: readonly NodeJS.CallSite[]): string[] {
  const mapFrame = wrapCallSite as (frame: NodeJS.CallSite, state: MappingState) => { toString(): string };
  const state: MappingState = { nextPosition: null, curPosition: null };
  const texts = frames.toReversed().map((frame) => {
    const text = mapFrame(frame, state).toString();
    state.nextPosition = state.curPosition;
    return text;
  });
  return texts.reverse();
}

/** The message of a compiler error from swc, without color codes, the `Caused by` section and the stack trace. */
function messageOf(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  const [ours = ''] = stripVTControlCharacters(text).split('\n\n\nCaused by');
  return ours.trimEnd();
}
