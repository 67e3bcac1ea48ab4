/**
 * Goal: a student's code means the same in a browser as on the command line, and stays on its lines.
 * Method: run small programs with the browser's host, after each compiler that precompiles for it.
 */
import { precompile } from '#browser/playground/types/precompile';
import { type Precompiled, precompiledFiles } from '#cli/debug/precompiled';
import * as commandLine from '#harness/workers/loader/javascript';

import { writeFiles } from './file-system';
import { evaluate, originalLine, toJavaScript } from './javascript';

type Compiler = (path: string, source: string) => Precompiled;

function inBrowser(compile: Compiler, name: string, source: string): string {
  const path = `labs/${name}.ts`;
  writeFiles(precompiledFiles('/typekv', { [path]: compile(path, source) }));
  return toJavaScript(`/typekv/${path}`, source);
}

/** Returns the export `result` of the module `main`. */
function run(compile: Compiler, sources: Readonly<Record<string, string>>): unknown {
  const modules = new Map<string, { result?: unknown }>();
  const load = (name: string): { result?: unknown } => {
    if (!modules.has(name)) {
      modules.set(name, {});
      const wrapped = `(function (exports, require) {${inBrowser(compile, name, sources[name]!)}\n})`;
      (evaluate(name, wrapped) as (...values: unknown[]) => void)(modules.get(name), load);
    }
    return modules.get(name)!;
  };
  return load('main').result;
}

/** Each call of `line` names the line that it is on. */
const NUMBERED = `import * as other from 'other';
export namespace Own {
  export const text = \`a
\${line(4)}\` + /['"]/.source;
}
export class Child extends other.Parent {
  field = line(7);
  constructor(
    private readonly first: number,
    private readonly second: number,
  ) {
    super(line(12));
  }
  @other.decorate
  async method(): Promise<void> {
    await using held = line(16);

    other
      .line(19, { a: 1, b: line(19) });
  }
}
export function last() { line(22); }`;

describe.each<[string, Compiler]>([
  ['the playground', precompile],
  ['typekv debug', (path, source) => ({ code: commandLine.toJavaScript(path, source) })],
])('code from %s', (_, compile) => {
  test('has each call and function on the line of its source', () => {
    const lines = inBrowser(compile, 'main', NUMBERED).split('\n');
    const calls = (text: string): unknown => text.match(/line\(\d+|function last\(/g);
    expect(lines.map(calls)).toEqual(NUMBERED.split('\n').map(calls));
  });

  test('gets no line break that changes its meaning', () => {
    const main = `function* one() { yield <number>\n1; }
      const two = (a: number): Array<\nnumber\n> => { (a as\nnumber)++; return <number[]>\n[a]; };
      export const result = [...one(), ...two(1), String.raw\`\\u\${\n3\n}\n\`];`;
    expect(run(compile, { main })).toEqual([1, 2, '\\u3\n']);
  });

  test('runs its imports first', () => {
    const main = "export const result = size; import { size } from 'other';";
    expect(run(compile, { main, other: 'export let size = 2; size++;' })).toBe(3);
  });

  test.each(['const Early = 1', 'class Early {}'])('throws if an import cycle reads `%s` too early', (declaration) => {
    const sources = { main: `import 'other'; export ${declaration}`, other: "import { Early } from 'main'; [Early];" };
    expect(() => run(compile, sources)).toThrow("Cannot access 'Early' before initialization");
  });
});

test.each([
  ['\nexport const size = ;', 'main.ts:2:21: Expression expected.'],
  ['let a;\n\n\nlet a;', "main.ts:4:5: Identifier 'a' has already been declared"],
])('a syntax error has its line and column: %j', (source, message) => {
  expect(() => inBrowser(precompile, 'main', source)).toThrow(message);
});

test("the helpers of the compiler are not taken for the student's first line", () => {
  const code = inBrowser(precompile, 'main', 'using held = open();');
  expect(['SuppressedError', 'open'].map((name) => originalLine(code, 1, code.indexOf(name)))).toEqual([undefined, 1]);
});
