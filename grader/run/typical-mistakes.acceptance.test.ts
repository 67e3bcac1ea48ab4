/**
 * Goal: the failure message for a typical mistake names that mistake, and does not blame correct code.
 * Method: inject the mistake into the reference of lab1, and run one test that finds it.
 */
import type { CauseKind } from '#harness/verdict/cause';

import { type GradePool, makePool } from './make-pool';
import { breakReference } from './testing/broken-solution';
import { runTest } from './testing/run-test';
let pool: GradePool;
beforeAll(() => (pool = makePool(1)));
afterAll(() => pool.close());

const API = 'raw-api.ts';
const STORAGE = 'standalone-storage.ts';

interface Mistake {
  readonly name: string;
  readonly file: string;
  readonly code: string;
  readonly wrong: string;
  readonly test: string;
  /** Must match the violated property followed by the message. */
  readonly says: RegExp;
  readonly cause?: CauseKind;
}

const MISTAKES: readonly Mistake[] = [
  {
    name: 'a response without notFound',
    cause: 'malformed response',
    file: API,
    code: "{ error: '', value, notFound: false }",
    wrong: "({ error: '', value } as RawGetResponse)",
    test: 'buffers-are-copies',
    says: /^answers: get "key".*: expected a response with bytes in value and a boolean in notFound, found /,
  },
  {
    name: 'a get that does not await its read',
    cause: 'malformed response',
    file: API,
    code: 'const value = await withReader(',
    wrong: 'const value: any = withReader(',
    test: 'buffers-are-copies',
    says: new RegExp(
      /^answers: get "key".*: expected a response with bytes in value and a boolean in notFound, /.source +
        /found .*value: a Promise that was not awaited,/.source,
    ),
  },
  {
    name: 'a put that does not await its write',
    cause: 'missing await',
    file: API,
    code: 'await storage.write([\n',
    wrong: 'void storage.write([\n',
    test: 'buffers-are-copies',
    says: new RegExp(
      /^buffers: get "key".*: expected "value", found nothing\.\n/.source +
        /rawPut .* Nothing awaits this call:\n +at rawPut \(.*raw-api\.ts:\d+:\d+\)$/.source,
    ),
  },
  {
    name: 'a loop that awaits the engine for ever',
    cause: 'endless loop',
    file: API,
    code: 'if (entry === undefined) break;',
    wrong: 'if (entry === undefined) continue;',
    test: 'scan-bounds',
    says: new RegExp(
      /^liveness: Too much work: .* \d+ events\. It repeated the loop that begins at .*raw-api\.ts:\d+, in \w+\.\n/
        .source + / {2}still waiting: .* scan from /.source,
    ),
  },
  {
    name: 'a stop that is not written',
    cause: 'stub',
    file: STORAGE,
    code: 'await this.engine.close();',
    wrong: "throw new NotImplemented('lab1: StandaloneStorage.stop');",
    test: 'before-start-after-stop',
    says: /^not implemented: not implemented yet: lab1: StandaloneStorage\.stop$/,
  },
  {
    name: 'an error that is thrown instead of answered',
    cause: 'error not returned',
    file: API,
    code: 'if (error instanceof TypeKVError) return errorText(error);',
    wrong: 'void [TypeKVError, errorText];',
    test: 'before-start-after-stop',
    says: new RegExp(
      /^named errors: get before start: expected a response .*"NotStarted: ", /.source +
        /found that the request throws the error "NotStarted: /.source,
    ),
  },
  {
    name: 'a scan that ignores its limit',
    file: API,
    code: 'while (pairs.length < request.limit)',
    wrong: 'while (pairs.length < Infinity)',
    test: 'binary-data',
    says: new RegExp(
      /^scan: scan from .*, limit 1: expected a response with at most as many entries as the limit, /.source +
        /found 2 entries\./.source,
    ),
  },
  {
    name: 'a reader that stays open',
    cause: 'open reader',
    file: API,
    code: '    reader.close();',
    wrong: '',
    test: 'closed-reader',
    says: new RegExp(
      /^closed reader: after gets.*found \d+ snapshots and .* /.source +
        /A reader was opened here and not closed:\n[^]* at withReader \(.*raw-api\.ts:\d+/.source,
    ),
  },
  {
    name: 'a delete in another column family',
    file: API,
    code: "{ type: 'delete', cf: columnFamilyOf(request)",
    wrong: "{ type: 'delete', cf: 'write'",
    test: 'acknowledged-survives-crash',
    says: /^delete: .* Expected nothing: delete was acknowledged, and the store has not crashed since\.$/,
  },
];

test.each(MISTAKES.map((mistake) => [mistake.name, mistake] as const))(
  '%s is named',
  async (_, { file, code, wrong, test, says, cause }) => {
    const imports = wrong.includes('NotImplemented') ? "import { NotImplemented } from '#kit/errors';\n" : '';
    const solution = breakReference({ [file]: (text) => imports + text.replace(code, wrong) });
    const run = await runTest(pool, solution.folder, `lab1/${test}`);
    solution.discard();
    const { failure } = run.smallestFailure!;
    expect(`${failure.property}: ${failure.message}`).toMatch(says);
    expect(failure.cause?.kind).toBe(cause);
  },
);
