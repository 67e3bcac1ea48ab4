'use strict';
/** Prepares a process of jest-light-runner, which runs the tests in Node itself, without a sandbox. */
const { register, registerHooks } = require('node:module');
const { pathToFileURL } = require('node:url');

require('#harness/typescript/register');
const { useCondition } = require('#harness/typescript/find-own-file');
const { load } = require('./import-hook.js');

// A socket or a timer that a test has left open must not keep a worker alive after the run.
process.once('disconnect', () => process.exit());

// As in jest's own environment.
Error.stackTraceLimit = 100;

useCondition('reference');
if (registerHooks === undefined) register('./import-hook.js', pathToFileURL(__filename));
else registerHooks({ load });
