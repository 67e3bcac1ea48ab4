/** Reads the report of `h2load`, the load generator of nghttp2, for unary gRPC calls. */

/** gRPC puts a flag and a length before each message. */
const PREFIX_BYTES = 5;

export interface H2loadReport {
  readonly perSecond: number;
  /** The calls with HTTP status 200. gRPC has this status also if a call fails. */
  readonly answered: number;
  readonly failed: number;
  /** The bytes in the bodies of all answers. */
  readonly dataBytes: number;
}

/** The body of a request with one uncompressed message. */
export function grpcBody(message: Uint8Array): Buffer {
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

/** @throws Error if a figure is missing */
export function parseH2load(output: string): H2loadReport {
  const figure = (pattern: RegExp): number => {
    const found = pattern.exec(output);
    if (found === null) throw new Error(`the report of h2load has no line like ${pattern.source}`);
    return Number(found[1]);
  };
  return {
    perSecond: figure(/^finished in .*, ([\d.]+) req\/s/m),
    answered: figure(/^requests: .* (\d+) succeeded/m),
    failed: figure(/^requests: .* (\d+) failed/m),
    dataBytes: figure(/^traffic: .*\((\d+)\) data/m),
  };
}

/**
 * Checks that the calls have succeeded. h2load reads neither gRPC's status nor the messages, but it counts their bytes.
 * A call that fails has no message, or a message with an error, which has another size than a successful one.
 *
 * @param sizes the sizes of successful messages before and after the window; etcd's grow with its revision
 * @param inFlight so many answers may have arrived in part when the window ended
 * @throws Error
 */
export function checkAnswers(report: H2loadReport, sizes: readonly number[], inFlight: number): void {
  const { answered, failed, dataBytes } = report;
  if (failed > 0 || answered === 0) throw new Error(`${answered} calls were answered, and ${failed} failed`);
  const bytesMin = answered * (PREFIX_BYTES + Math.min(...sizes));
  const bytesMax = (answered + inFlight) * (PREFIX_BYTES + Math.max(...sizes));
  if (dataBytes < bytesMin || dataBytes > bytesMax)
    throw new Error(`some calls failed: ${answered} answers have ${dataBytes} bytes, not ${bytesMin} to ${bytesMax}`);
}
