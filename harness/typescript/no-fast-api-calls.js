'use strict';
/**
 * Node 26 aborts the process if a garbage collection during a "fast API call", such as `zlib.crc32`, invalidates the
 * optimized code of the caller: "Lazy deopt after a fast API call with return value is unsupported". Many built-in
 * functions are such calls, so every program of TypeKV turns them off before it runs anything.
 *
 * no-fast-api-calls.acceptance.test.ts provokes the abort. Delete this file when that test passes without it.
 */
require('node:v8').setFlagsFromString('--no-turbo-fast-api-calls');
