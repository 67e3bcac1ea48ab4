import { loadScript } from '#browser/host/load-script';
import type { Files } from '../program/interface';
import type { FromTypes, ToTypes, TypeRequests } from '../types/messages';

declare global {
  /** Set by `types.js`: the program of the worker, the compiler, and the files that the compiler needs. */
  var TYPEKV_TYPES: { readonly program: string; readonly compiler: string; readonly files: Files };
}

/** The TypeScript compiler, in a worker of its own. */
export class TypeChecker {
  private readonly worker: Worker;
  private readonly waiting = new Map<number, (answer: unknown) => void>();
  private requests = 0;
  private changed: Record<string, string | undefined>;

  private constructor(solution: Files) {
    // The compiler's script defines the variable `ts`, and the program gets it with `require('typescript')`.
    const script = [TYPEKV_TYPES.compiler, '\n;((require) => {\n', TYPEKV_TYPES.program, '\n})(() => ts);'];
    this.worker = new Worker(URL.createObjectURL(new Blob(script, { type: 'text/javascript' })));
    this.worker.onmessage = ({ data }: MessageEvent<FromTypes>) => {
      this.waiting.get(data.id)?.(data.answer);
      this.waiting.delete(data.id);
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
  ask<Ask extends keyof TypeRequests>(ask: Ask, path: string, position = 0): Promise<ReturnType<TypeRequests[Ask]>> {
    const id = ++this.requests;
    const request: ToTypes = { id, changed: this.changed, ask, path: `labs/${path}`, position };
    this.worker.postMessage(request);
    this.changed = {};
    return new Promise((resolve) => this.waiting.set(id, resolve as (answer: unknown) => void));
  }
}

function inLabs(files: Files): Record<string, string> {
  return Object.fromEntries(Object.entries(files).map(([path, text]) => [`labs/${path}`, text]));
}
