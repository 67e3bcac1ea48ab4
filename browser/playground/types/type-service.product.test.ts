/** Goal: the playground shows the type errors that the command line shows. */
import { join } from 'node:path';

import { below, sourcesIn } from '#cli/debug/solution-files';
import { typeFiles } from '#cli/docs/playground-data';
import { PROJECT_ROOT } from '#grader/root';
import { isForSolutions, standardName } from '#harness/workers/loader/import-rules';

import { TypeService } from './type-service';

const reference = below('labs', sourcesIn(join(PROJECT_ROOT, 'reference')));
const service = new TypeService({ ...typeFiles(), ...reference });

test('the reference has no type errors', () => {
  expect(Object.keys(reference).flatMap((path) => service.errors(path))).toEqual([]);
});

test('an error is at its place, and has the text of the compiler', () => {
  service.write({ 'labs/lab1/wrong.ts': "import type { Engine } from '#kit/engine';\nconst engine: Engine = 3;\n" });
  const message = "error TS2322: Type 'number' is not assignable to type 'Engine'.";
  expect(service.errors('labs/lab1/wrong.ts')).toEqual([
    { path: 'labs/lab1/wrong.ts', from: 49, to: 55, line: 2, column: 7, message, isSyntax: false },
  ]);
});

test('each name of the reference can be described, also the fields of a type that another file declares', () => {
  const path = 'labs/lab1/raw-api.ts';
  const text = reference[path]!;
  for (const { index } of text.matchAll(/[\w$]+/g)) service.describe(path, index);
  expect(service.describe(path, text.indexOf('value: new Uint8Array'))).toContain('RawGetResponse.value');
});

test('the members of a type of the kit are completed', () => {
  const text = "import type { Engine } from '#kit/engine';\nexport const read = (engine: Engine) => engine.";
  service.write({ 'labs/lab1/unfinished.ts': text });
  expect(service.names('labs/lab1/unfinished.ts', text.length).map(({ label }) => label)).toContain('write');
});

test('a completed name is imported as the grader accepts it, and a name that the grader refuses is not offered', () => {
  const path = 'labs/lab2a/new.ts';
  function completed(text: string, label: string): string {
    service.write({ [path]: text });
    const name = service.names(path, text.length).find((each) => each.label === label)!;
    const edits = service.imports(path, text.length, name);
    return edits.reduceRight((all, { from, to, insert }) => all.slice(0, from) + insert + all.slice(to), text);
  }
  expect(completed('export const a = MAX_KEY', 'MAX_KEY_BYTES')).toContain("{ MAX_KEY_BYTES } from '#kit/limits';");
  expect(completed("import { bytesOf } from '#kit/bytes';\ntextO", 'textOf')).toContain('{ bytesOf, textOf }');
  expect(completed('export const a = lastInd', 'lastIndex')).toContain("from './log';");

  service.write({ [path]: 'export const a = e' });
  const modules = service.names(path, 18).flatMap(({ detail }) => detail ?? []);
  expect(modules.filter((name) => !isForSolutions(standardName(name)) && !name.startsWith('./'))).toEqual([]);
});
