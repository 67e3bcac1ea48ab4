'use strict';
/**
 * Loaded by `node -r` before the program. At each `debugger` statement, it prints a line with a `Pause` as JSON, and
 * evaluates `EXPRESSION` as a debugger's console does.
 */
const { writeSync } = require('node:fs');
const { Session } = require('node:inspector');
const { SourceMap } = require('node:module');
const { basename } = require('node:path');

/** @import { Debugger } from 'node:inspector' */
/** @import { SourceMapping } from 'node:module' */

const session = new Session();
session.connect();
/** @type {Map<string, Debugger.ScriptParsedEventDataType>} */
const scripts = new Map();
session.on('Debugger.scriptParsed', ({ params }) => scripts.set(params.scriptId, params));
session.on('Debugger.paused', ({ params }) => {
  const { callFrameId, location } = /** @type {Debugger.CallFrame} */ (params.callFrames[0]);
  const { url, sourceMapURL = '' } = /** @type {Debugger.ScriptParsedEventDataType} */ (scripts.get(location.scriptId));
  const map = new SourceMap(JSON.parse(Buffer.from(sourceMapURL.replace(/^.*base64,/, ''), 'base64').toString()));
  const { originalLine } = /** @type {SourceMapping} */ (
    map.findEntry(location.lineNumber, location.columnNumber ?? 0)
  );
  const place = `${basename(url)}:${originalLine + 1}`;
  const copies = [...scripts.values()].filter((script) => script.url === url).length;
  const expression = process.env.EXPRESSION ?? 'null';
  session.post('Debugger.evaluateOnCallFrame', { callFrameId, expression, returnByValue: true }, (_, { result }) =>
    writeSync(1, `paused ${JSON.stringify({ place, copies, value: result.description ?? result.value })}\n`),
  );
});
session.post('Debugger.enable');
