'use strict';
/**
 * Prepares a process of jest-light-runner, which runs the unit tests in Node itself: without a sandbox, and with one
 * instance of each module for all test files.
 */
const { register, registerHooks } = require('node:module');
const { pathToFileURL } = require('node:url');

require('../../harness/typescript/register.js');
const { useCondition } = require('../../harness/typescript/find-own-file.js');
const { load } = require('./unit-import-hook.js');

// A socket or a timer that a test has left open must not keep a worker alive after the run.
process.once('disconnect', () => process.exit());

// As in jest's own environment.
Error.stackTraceLimit = 100;

useCondition('reference');
if (registerHooks === undefined) register('./unit-import-hook.js', pathToFileURL(__filename));
else registerHooks({ load });
