import { loadScript } from '#browser/host/load-script';
import type { Precompiled } from '#cli/debug/precompiled';
import type { Files } from '../program/interface';
import type { CompileRequest, CompletionName, FromTypes, ToTypes, TypeQuestion, TypeRequests } from '../types/messages';

declare global {
  /** Set by `types.js`: the program of the worker, the compiler, and the files that the compiler needs. */
  var TYPEKV_TYPES: { readonly program: string; readonly compiler: string; readonly files: Files };
}

/** The TypeScript compiler, in a worker of its own. */
export class TypeChecker {
  private readonly worker: Worker;
  private readonly waiting = new Map<number, (reply: FromTypes) => void>();
  /** The latest compilation of each file. */
  private readonly compiled = new Map<string, { readonly text: string; readonly result: Promise<Precompiled> }>();
  /** Why the worker did not start. */
  private failure: string | undefined;
  private requests = 0;
  private changed: Record<string, string | undefined>;

  private constructor(solution: Files) {
    // The compiler's script defines the variable `ts`, and the program gets it with `require('typescript')`.
    const script = [TYPEKV_TYPES.compiler, '\n;((require) => {\n', TYPEKV_TYPES.program, '\n})(() => ts);'];
    this.worker = new Worker(URL.createObjectURL(new Blob(script, { type: 'text/javascript' })));
    this.worker.onmessage = ({ data }: MessageEvent<FromTypes>) => {
      this.waiting.get(data.id)?.(data);
      this.waiting.delete(data.id);
    };
    this.worker.onerror = ({ message }) => {
      this.failure = message || 'Its worker did not start.';
      for (const [id, reply] of this.waiting) reply({ id, failure: this.failure });
    };
    this.worker.postMessage(TYPEKV_TYPES.files);
    this.changed = inLabs(solution);
  }

  /** Loads the compiler on demand, because it is larger than everything else on the page. */
  static async load(solution: () => Files): Promise<TypeChecker> {
    await loadScript('assets/playground/types.js');
    return new TypeChecker(solution());
  }

  /** @param text `undefined` if the file was deleted */
  edited(path: string, text: string | undefined): void {
    this.changed[`labs/${path}`] = text;
  }

  /** @param path the file, relative to `labs/`: `lab1/raw-api.ts` */
  ask<Ask extends keyof TypeRequests>(
    ask: Ask,
    path: string,
    position = 0,
    name?: CompletionName,
  ): Promise<ReturnType<TypeRequests[Ask]>> {
    const { changed } = this;
    this.changed = {};
    return this.send({ changed, ask, path: `labs/${path}`, position, name });
  }

  /** @param path the file, relative to `labs/` */
  compile(path: string, text: string): Promise<Precompiled> {
    if (this.compiled.get(path)?.text !== text)
      this.compiled.set(path, { text, result: this.send({ ask: 'compile', path: `labs/${path}`, text }) });
    return this.compiled.get(path)!.result;
  }

  private async send<Answer>(request: TypeQuestion | CompileRequest): Promise<Answer> {
    if (this.failure !== undefined) throw new Error(this.failure);
    const id = ++this.requests;
    this.worker.postMessage({ id, ...request } satisfies ToTypes);
    const { answer, failure } = await new Promise<FromTypes>((resolve) => this.waiting.set(id, resolve));
    if (failure !== undefined) throw new Error(failure);
    return answer as Answer;
  }
}

function inLabs(files: Files): Record<string, string> {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [`labs/${path}`, text]));
}
