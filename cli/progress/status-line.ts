/**
 * The last line of a terminal: an activity, and the seconds that it has taken. A thread draws it, so it also appears
 * and counts while the event loop is blocked. The line is erased with spaces, because the thread writes directly to the
 * terminal, and Windows may not understand control sequences there.
 */
import { writeSync } from 'node:fs';
import { Worker } from 'node:worker_threads';

/** The places of the numbers that both threads use. Times are in tenths of a second since the line was made. */
const AT = { lock: 0, textBytes: 1, drawnColumns: 2, columns: 3, begun: 4, output: 5, isLineOpen: 6 };

const TEXT_BYTES_MAX = 400;
const COLUMNS_MAX = 80;
/** After Ctrl-C, the terminal has written `^C` behind the line. */
const ECHO_COLUMNS = 2;
const TICK_MS = 100;
/** The line appears after this many ticks without other output. */
const QUIET_TICKS = 10;

/** The program of the thread. It is plain JavaScript in a string, because `kv` runs as one bundled file. */
const DRAW = `
const { writeSync } = require('node:fs');
const { state, bytes, originMs, AT } = require('node:worker_threads').workerData;
let drawn = '';
function draw() {
  const now = (Date.now() - originMs) / ${TICK_MS};
  if (state[AT.textBytes] === 0 || state[AT.isLineOpen] === 1 || now - state[AT.output] < ${QUIET_TICKS}) return;
  const time = ' ... ' + Math.floor(((now - state[AT.begun]) * ${TICK_MS}) / 1000) + ' s';
  const text = Buffer.from(bytes.slice(0, state[AT.textBytes])).toString();
  const line = text.slice(0, state[AT.columns] - time.length) + time;
  if (line === drawn && state[AT.drawnColumns] > 0) return;
  writeSync(2, '\\r' + line.padEnd(state[AT.drawnColumns]));
  [drawn, state[AT.drawnColumns]] = [line, line.length];
}
setInterval(() => {
  Atomics.wait(state, AT.textBytes, 0);
  if (Atomics.compareExchange(state, AT.lock, 0, 1) !== 0) return;
  try {
    draw();
  } catch {
    // The terminal is busy or gone.
  }
  Atomics.store(state, AT.lock, 0);
  Atomics.notify(state, AT.lock);
}, ${TICK_MS});
`;

export class StatusLine {
  private readonly state = new Int32Array(new SharedArrayBuffer(4 * Object.keys(AT).length));
  private readonly bytes = new Uint8Array(new SharedArrayBuffer(TEXT_BYTES_MAX));
  private readonly originMs = Date.now();

  constructor(private readonly terminal: { readonly columns?: number }) {
    const workerData = { state: this.state, bytes: this.bytes, originMs: this.originMs, AT };
    // By default, a thread reserves up to 512 MB of address space for its code, and Node aborts if that fails.
    const resourceLimits = { codeRangeSizeMb: 16 };
    try {
      new Worker(DRAW, { eval: true, execArgv: [], env: {}, workerData, resourceLimits })
        .on('error', () => undefined)
        .unref();
    } catch {
      // If the thread cannot start, the command works without the line.
    }
    // At the exit, the thread may already have been stopped while it held the lock.
    process.on('exit', () => {
      this.state[AT.textBytes] = 0;
      this.erase();
    });
  }

  show(text: string | undefined): void {
    this.locked(() => {
      if (this.state[AT.textBytes] === 0) this.state[AT.begun] = this.state[AT.output] = this.now();
      const encoded = Buffer.from(text ?? '').subarray(0, TEXT_BYTES_MAX);
      this.bytes.set(encoded);
      this.state[AT.textBytes] = encoded.length;
      // The thread sleeps while there is no text.
      Atomics.notify(this.state, AT.textBytes);
      // A line that wraps could not be erased. Some terminals report 0 columns.
      this.state[AT.columns] = Math.min(this.terminal.columns || COLUMNS_MAX, COLUMNS_MAX) - 1 - ECHO_COLUMNS;
      if (text === undefined) this.erase();
    });
  }

  makeRoom(endsLine: boolean): void {
    this.locked(() => {
      this.erase();
      this.state[AT.output] = this.now();
      this.state[AT.isLineOpen] = endsLine ? 0 : 1;
    });
  }

  private erase(): void {
    const columns = this.state[AT.drawnColumns]!;
    this.state[AT.drawnColumns] = 0;
    try {
      if (columns > 0) writeSync(2, `\r${' '.repeat(columns + ECHO_COLUMNS)}\r`);
    } catch {
      // The terminal is busy or gone.
    }
  }

  private now(): number {
    return (Date.now() - this.originMs) / TICK_MS;
  }

  private locked(work: () => void): void {
    while (Atomics.compareExchange(this.state, AT.lock, 0, 1) !== 0) Atomics.wait(this.state, AT.lock, 1);
    work();
    Atomics.store(this.state, AT.lock, 0);
  }
}
