import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

/** A file of TypeKV, and the name of a function in it: `findAdvice`, or `EarlierParts.prototype.suspects`. */
export type FunctionOfFile = readonly [file: string, name: string];

/**
 * Writes a script for `node -r` that makes these functions throw `Error: injected`. It passes itself on to all Node
 * processes that are started, because a worker inherits no options.
 */
export function writeInjector(script: string, functions: readonly FunctionOfFile[]): void {
  const targets = functions.map(([file, name]) => [join(PROJECT_ROOT, file), name]);
  const text = `
    const { ChildProcess } = require('node:child_process');
    const Module = require('node:module');
    const { _compile } = Module.prototype;
    Module.prototype._compile = function (code, file, ...rest) {
      for (const [target, name] of ${JSON.stringify(targets)})
        if (target === file) code += '\\n' + name + ' = () => { throw new Error("injected"); };';
      return _compile.call(this, code, file, ...rest);
    };
    const { spawn } = ChildProcess.prototype;
    ChildProcess.prototype.spawn = function (options) {
      if (options.file === process.execPath) options.args.splice(1, 0, '-r', __filename);
      return spawn.call(this, options);
    };`;
  writeFileSync(script, text);
}
