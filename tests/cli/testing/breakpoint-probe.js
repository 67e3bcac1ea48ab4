'use strict';
/**
 * Loaded by `node -r` before the program. It sets a breakpoint at a line of a TypeScript file, as an editor does, and
 * prints where the program pauses. `BREAKPOINT` is `FILE:LINE`; the line counts from 1.
 *
 * A second thread controls the inspector, because the main thread cannot run code while it is paused.
 */
const { Session } = require('node:inspector');
const { SourceMap } = require('node:module');
const { pathToFileURL } = require('node:url');
const { Worker, isMainThread, parentPort } = require('node:worker_threads');

/** @import { Debugger } from 'node:inspector' */
/** @import { SourceMapping } from 'node:module' */

const [, file = '', line] = /^(.*):(\d+)$/.exec(process.env.BREAKPOINT ?? '') ?? [];

if (isMainThread) {
  const thread = new Worker(__filename, { execArgv: [] });
  const isReady = new Int32Array(new SharedArrayBuffer(4));
  thread.postMessage(isReady);
  Atomics.wait(isReady, 0, 0);
  thread.unref();
} else {
  parentPort?.once('message', (/** @type {Int32Array} */ isReady) => {
    probe();
    Atomics.store(isReady, 0, 1);
    Atomics.notify(isReady, 0);
  });
  // Keeps the thread alive.
  setInterval(() => undefined, 1000);
}

function probe() {
  const session = new Session();
  session.connectToMainThread();
  /** @type {Map<string, SourceMap>} */
  const maps = new Map();
  session.on('Debugger.scriptParsed', ({ params }) => {
    const { url, scriptId, sourceMapURL = '' } = params;
    if (url === pathToFileURL(file).href) maps.set(scriptId, mapOf(sourceMapURL));
  });
  session.on('Debugger.paused', ({ params }) => {
    const { reason, data, callFrames } = params;
    if (reason === 'instrumentation') setBreakpoint(session, maps, /** @type {{ scriptId: string }} */ (data).scriptId);
    else report(/** @type {Debugger.CallFrame} */ (callFrames[0]), maps);
    session.post('Debugger.resume');
  });
  session.post('Debugger.enable');
  // Pause before each script that has a source map. An editor sets its breakpoints at this moment.
  session.post('Debugger.setInstrumentationBreakpoint', { instrumentation: 'beforeScriptWithSourceMapExecution' });
}

/** @param {string} url */
function mapOf(url) {
  return new SourceMap(JSON.parse(Buffer.from(url.replace(/^.*base64,/, ''), 'base64').toString()));
}

/**
 * Sets a breakpoint at the first generated position that comes from the line.
 * @param {Session} session
 * @param {Map<string, SourceMap>} maps
 * @param {string} scriptId
 */
function setBreakpoint(session, maps, scriptId) {
  const map = maps.get(scriptId);
  if (map === undefined) return;
  const { lineNumber, columnNumber } = generatedPosition(map);
  session.post('Debugger.setBreakpoint', { location: { scriptId, lineNumber, columnNumber } });
}

/** @param {SourceMap} map */
function generatedPosition(map) {
  for (let lineNumber = 0; lineNumber < 10_000; lineNumber++) {
    for (let columnNumber = 0; columnNumber < 200; columnNumber++) {
      /** @type {Partial<SourceMapping>} */
      const entry = map.findEntry(lineNumber, columnNumber);
      const isHere = entry.generatedLine === lineNumber && entry.generatedColumn === columnNumber;
      if (isHere && entry.originalLine === Number(line) - 1) return { lineNumber, columnNumber };
    }
  }
  throw new Error(`no code comes from ${file}:${line}`);
}

/**
 * @param {Debugger.CallFrame} frame
 * @param {Map<string, SourceMap>} maps
 */
function report({ functionName, location }, maps) {
  const entry = maps.get(location.scriptId)?.findEntry(location.lineNumber, location.columnNumber ?? 0);
  const { originalSource, originalLine } = /** @type {SourceMapping} */ (entry);
  const place = `${originalSource}:${originalLine + 1}`;
  require('node:fs').writeSync(1, `paused in ${functionName} at ${place}\n`);
}
