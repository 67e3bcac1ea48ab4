/** Method: a process in which swc fails as it does on a machine without a writable home or temporary folder. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** @param isWritable whether the cache of TypeKV can be written */
function load(isWritable: boolean): string {
  const script = `
    const Module = require('node:module');
    const { loadCompiler } = require(${JSON.stringify(join(__dirname, 'load-compiler.js'))});
    Module._load = () => {
      if (${isWritable} && process.env.SWC_NATIVE_BINDING_CACHE) return process.env.SWC_NATIVE_BINDING_CACHE;
      const cause = [{ code: 'MODULE_NOT_FOUND' }, { code: 'ERR_SWC_NATIVE_CACHE', message: 'Disk quota exceeded' }];
      throw new Error('Failed to load native binding', { cause });
    };
    try { console.log(loadCompiler()); } catch (error) { console.log(error.name, error.message); }`;
  const env = { ...process.env, SWC_NATIVE_BINDING_CACHE: undefined };
  return execFileSync(process.execPath, ['-e', script], { encoding: 'utf8', env });
}

test('a compiler that finds no folder is unpacked into the cache of TypeKV', () =>
  expect(load(true)).toContain(join('.cache', 'compiler')));

test('if that fails too, the error names the cause', () =>
  expect(load(false)).toMatch(/^NoCompilerFolder .*Your code is not the cause.*\nDisk quota exceeded/));
