import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/**
 * The optimized code of `checksum` refers to a function that has become garbage. `crc32` allocates to flatten its
 * string, so the collection that invalidates the code happens inside that call.
 */
const PROGRAM = `
  const { crc32 } = require('node:zlib');
  const callbacks = [() => 1];
  function checksum(text, callback) {
    const crc = crc32(text, 1);
    return callback === undefined ? crc : crc + callback();
  }
  function warmUp() {
    for (let count = 0; count < 1000; count++) {
      checksum('a' + count, callbacks[0]);
      checksum('b', undefined);
    }
  }
  function allocate() {
    const large = 'x'.repeat(2 ** 20);
    for (let count = 0; count < 200; count++) checksum(large + count, undefined);
  }
  %NeverOptimizeFunction(warmUp);
  %NeverOptimizeFunction(allocate);
  %PrepareFunctionForOptimization(checksum);
  warmUp();
  %OptimizeFunctionOnNextCall(checksum);
  warmUp();
  callbacks.pop();
  allocate();
  console.log('finished');
`;

test.each(['register.js', 'bundled-program.js'])(
  'a program that starts with %s survives a garbage collection inside a built-in function',
  (start) => {
    const options = ['--allow-natives-syntax', '--gc-global', '-r', join(__dirname, start)];
    const { stdout, signal } = spawnSync(process.execPath, [...options, '-e', PROGRAM], { encoding: 'utf8' });
    expect({ stdout, signal }).toEqual({ stdout: 'finished\n', signal: null });
  },
);
