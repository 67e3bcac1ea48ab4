import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { needing } from '#harness/testing/missing-programs';
import { generateProto } from './proto';
import { findProtoc, PROTOC } from './protoc';

const repository = resolve(__dirname, '..');

needing(PROTOC, findProtoc() !== undefined).describe('the protocol generator', () => {
  let copy: string;

  beforeEach(() => {
    copy = mkdtempSync(join(tmpdir(), 'typekv-proto-test-'));
    for (const folder of ['kit/wire', 'cluster/services'])
      cpSync(join(repository, folder), join(copy, folder), { recursive: true });
  });

  afterEach(() => {
    rmSync(copy, { recursive: true, force: true });
  });

  test('gives the committed code from the committed .proto files', () => {
    expect(generateProto({ check: true })).toEqual({ kind: 'done', changes: [] });
  });

  test('names each generated file that was edited, is missing or has no .proto file', () => {
    appendFileSync(join(copy, 'kit/wire/gen/metapb.ts'), '// edited\n');
    appendFileSync(join(copy, 'kit/wire/gen/stray.ts'), '');
    rmSync(join(copy, 'cluster/services/gen/tinykvpb.ts'));
    expect(generateProto({ check: true, root: copy })).toEqual({
      kind: 'done',
      changes: [
        'cluster/services/gen/tinykvpb.ts is missing',
        'kit/wire/gen/metapb.ts differs from its .proto file',
        'kit/wire/gen/stray.ts has no .proto file',
      ],
    });
  });

  test('corrects the generated code if it does not only check', () => {
    appendFileSync(join(copy, 'kit/wire/gen/metapb.ts'), '// edited\n');
    rmSync(join(copy, 'cluster/services/gen/tinykvpb.ts'));
    expect(generateProto({ check: false, root: copy })).toMatchObject({ changes: { length: 2 } });
    for (const file of ['kit/wire/gen/metapb.ts', 'cluster/services/gen/tinykvpb.ts'])
      expect(readFileSync(join(copy, file), 'utf8')).toBe(readFileSync(join(repository, file), 'utf8'));
  });

  test('returns the message of protoc about a broken .proto file', () => {
    appendFileSync(join(copy, 'kit/wire/proto/metapb.proto'), 'message Broken {');
    const message = expect.stringContaining('metapb.proto') as string;
    expect(generateProto({ check: true, root: copy })).toEqual({ kind: 'failed', message });
  });
});
