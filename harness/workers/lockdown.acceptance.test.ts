import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** V8 calls such a flag a protector. Once it is false, the process takes a slow path forever. */
const PROTECTORS = ['ArrayIterator', 'MapIterator', 'SetIterator', 'PromiseSpecies', 'ArraySpecies'];

function afterLockdown(expression: string): unknown {
  const program = `require(${JSON.stringify(join(__dirname, 'lockdown.ts'))}).lockDown();
    process.stdout.write(JSON.stringify((() => { 'use strict'; return ${expression}; })()));`;
  const hook = join(__dirname, '..', 'typescript', 'register.js');
  const options = ['--allow-natives-syntax', '-r', hook, '-e', program];
  const { stdout, stderr } = spawnSync(process.execPath, options, { encoding: 'utf8' });
  expect(stderr).toBe('');
  return JSON.parse(stdout);
}

test('V8 still uses its fast paths for iterators and promises after the lockdown', () => {
  const flags = afterLockdown(`{ ${PROTECTORS.map((name) => `${name}: %${name}Protector()`).join()} }`);
  expect(flags).toEqual(Object.fromEntries(PROTECTORS.map((name) => [name, true])));
});

test('an array can get a toString of its own, and the methods of all arrays are frozen', () => {
  const own = "String(Object.assign([1], { toString: () => 'own' }))";
  const frozen = '[Array.prototype.push, Array.prototype.pop, Promise.prototype.then].map(Object.isFrozen)';
  expect(afterLockdown(`[${own}, ${frozen}]`)).toEqual(['own', [true, true, true]]);
});
