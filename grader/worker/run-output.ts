/** Takes what a solution has printed from the trace of a run. */
import { labNodeNames } from '#harness/report/failing-part';
import type { NodeNames } from '#harness/trace/renamed';
import type { TraceEvent } from '#harness/trace/trace';
import { printBytes } from '#kit/bytes';

import { MAX_PRINTED_LINES, type OutputLine, type RunOutput } from './task';

/** The maximum number of output lines to keep. More would be unreadable on a terminal. */
const MAX_OUTPUT_LINES = 200;

/** The maximum length of an output line, in characters. */
const MAX_OUTPUT_LINE_LENGTH = 500;

/** Collects the last lines that the solution printed or logged, with bytes as text. */
export function collectOutput(trace: readonly TraceEvent[]): RunOutput {
  const all = trace.flatMap(({ at, actor, kind, data }): OutputLine[] =>
    kind === 'output' || kind === 'log' ? [{ at, actor, line: kind === 'log' ? data.message : data.line }] : [],
  );
  const names = labNodeNames(trace);
  const lines = all
    .slice(-MAX_OUTPUT_LINES)
    .map(({ at, actor, line }) => ({ at, actor: names.get(actor) ?? actor, line: shortened(withBytesAsText(line)) }));
  return { lines, omitted: Math.max(0, all.length - MAX_OUTPUT_LINES) };
}

/** The last calls of `console`, each as one line with its bytes as text. If several actors print, it names them. */
export function lastPrinted(trace: readonly TraceEvent[], names: NodeNames = new Map()): readonly string[] {
  const all = trace.filter((event) => event.kind === 'output');
  const isNamed = all.some(({ actor }) => actor !== all[0]!.actor);
  return all.slice(-MAX_PRINTED_LINES).map(({ actor, data }) => {
    const text = withBytesAsText(data.line).replace(/\s+/g, ' ');
    return shortened(isNamed ? `${names.get(actor) ?? actor}: ${text}` : text);
  });
}

/** How Node prints a `Uint8Array` and a `Buffer`. Of a long one, it prints only the beginning. */
const UINT8_ARRAY = /\bUint8Array\((\d+)\) \[([\d\s,]*)(?:\.\.\. \d+ more items?\s*)?\]/g;
const BUFFER = /<Buffer ((?:[\da-f]{2} ?)*)(?:\.\.\. (\d+) more bytes?)?>/g;

/** How Node names a subclass of `Uint8Array`, such as the `Buffer` of a solution. */
const SUBCLASS = /\b\w+\((\d+)\) \[Uint8Array\]/g;

/** Shows printed bytes as text. `console` itself cannot do that, because it would change the hashes of traces. */
function withBytesAsText(text: string): string {
  return text
    .replace(SUBCLASS, 'Uint8Array($1)')
    .replace(UINT8_ARRAY, (_, length: string, items: string) =>
      printBeginning(Uint8Array.from(items.match(/\d+/g) ?? [], Number), Number(length)),
    )
    .replace(BUFFER, (_, items: string, more: string | undefined) => {
      const bytes = Uint8Array.from(items.match(/\S+/g) ?? [], (digits) => parseInt(digits, 16));
      return printBeginning(bytes, bytes.length + Number(more ?? 0));
    });
}

function printBeginning(bytes: Uint8Array, length: number): string {
  return `${printBytes(bytes, Infinity)}${length > bytes.length ? `… (${length} bytes)` : ''}`;
}

function shortened(text: string): string {
  return text.length <= MAX_OUTPUT_LINE_LENGTH ? text : `${text.slice(0, MAX_OUTPUT_LINE_LENGTH)}…`;
}
