import { sep } from 'node:path';

import type { SourceLine } from '#harness/simulation/code-source';
import type { CodePlace } from '#harness/workers/loader/code-place';
import { originalPlaces } from '#harness/workers/loader/javascript';
import { loadTool } from '#harness/workers/loader/load-tool';
import type * as NamedFunctionsFile from '#harness/workers/loader/named-functions';
import { showPath } from '#harness/workers/loader/show-path';

/** Maps places in one compiled file to lines of its source. The file is parsed only when a place is looked up. */
export class SourceLines {
  private readonly known = new Map<string, SourceLine | undefined>();
  private original: ((place: CodePlace) => CodePlace | undefined) | undefined;
  private functions: readonly NamedFunctionsFile.NamedFunction[] | undefined;

  /** @param code the compiled code, as it was evaluated */
  constructor(
    private readonly file: string,
    private readonly code: string,
  ) {}

  at(place: CodePlace): SourceLine | undefined {
    const key = `${place.line}:${place.column}`;
    if (!this.known.has(key)) this.known.set(key, this.find(place));
    return this.known.get(key);
  }

  private find(place: CodePlace): SourceLine | undefined {
    this.original ??= originalPlaces(this.code);
    const line = this.original(place)?.line;
    if (line === undefined) return undefined;
    this.functions ??= loadParser().namedFunctions(this.code);
    const around = this.functions.findLast(({ start, end }) => !isBefore(place, start) && isBefore(place, end));
    return {
      file: showPath(this.file).split(sep).join('/'),
      line,
      by: around?.name ?? '',
      isInHelper: around?.isHelper === true,
    };
  }
}

function isBefore(left: CodePlace, right: CodePlace): boolean {
  return left.line < right.line || (left.line === right.line && left.column < right.column);
}

/** Loads the parser lazily, because a worker whose runs pass does not need it. */
function loadParser(): typeof NamedFunctionsFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return loadTool(() => require('#harness/workers/loader/named-functions') as typeof NamedFunctionsFile);
}
