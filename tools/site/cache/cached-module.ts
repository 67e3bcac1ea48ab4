import { createHash } from 'node:crypto';
import { relative } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { BuildInputs } from '#harness/typescript/build-inputs';

import { TracingLoader } from './tracing-loader';

/** Results that this build has not used are kept up to this size, because another edition may need them. */
const UNUSED_CHARACTERS_MAX = 3_000_000;

/**
 * Remembers the results of a module's functions from one build to the next. The module is loaded only if a result is
 * missing. All results are dropped when a file changes that the module has loaded or read.
 *
 * The functions must take and return plain data, and depend only on their arguments and on files.
 */
export class CachedModule {
  private readonly inputs: BuildInputs<[string, string][]>;
  private readonly loader: TracingLoader;
  /** The results as JSON, by a hash of the call. The most recently used come first. */
  private readonly earlier: ReadonlyMap<string, string>;
  private readonly used = new Map<string, string>();
  private hasNews = false;

  /** @param source the module's file, as an absolute path */
  constructor(private readonly source: string) {
    this.inputs = new BuildInputs(PROJECT_ROOT, relative(PROJECT_ROOT, source));
    this.earlier = new Map(this.inputs.load());
    this.inputs.add(__filename);
    this.loader = new TracingLoader(this.inputs);
  }

  call(name: string, parameters: readonly unknown[]): unknown {
    const key = createHash('sha256')
      .update(JSON.stringify([name, parameters]))
      .digest('base64');
    const json = this.used.get(key) ?? this.earlier.get(key) ?? this.compute(name, parameters);
    this.used.set(key, json);
    return (JSON.parse(json) as { result?: unknown }).result;
  }

  save(): void {
    if (!this.hasNews) return;
    let characters = 0;
    const unused = [...this.earlier].filter(
      ([key, json]) => !this.used.has(key) && (characters += json.length) <= UNUSED_CHARACTERS_MAX,
    );
    this.inputs.save([...this.used, ...unused]);
  }

  private compute(name: string, parameters: readonly unknown[]): string {
    const functions = this.loader.load(this.source) as Record<string, (...parameters: unknown[]) => unknown>;
    this.hasNews = true;
    return JSON.stringify({ result: functions[name]!(...parameters) });
  }
}
