/** Why a store cannot be used. The value is made where an attempt fails, and travels up to the caller's error. */
import { Unavailable } from '#kit/unavailable';

export interface ConnectionProblem {
  /**
   * - `stopped`: nothing listens at the address.
   * - `silent`: no answer has arrived in time.
   * - `interrupted`: the network has reported an error, or the store cannot serve the call at the moment.
   * - `handshake`: the other side has closed the connection before it was ready.
   * - `address`: the address is invalid, or it is not that of a store that can serve this client.
   * - `wrong-store`: another store than the wanted one answers.
   * - `tls`: the store's certificate is not acceptable, or the store does not use TLS.
   * - `access`: the store refuses the token or the user.
   * - `descriptors`: this process cannot open another socket.
   */
  readonly kind:
    | 'stopped'
    | 'silent'
    | 'interrupted'
    | 'handshake'
    | 'address'
    | 'wrong-store'
    | 'tls'
    | 'access'
    | 'descriptors';
  /** For people, without a final full stop. It follows the words "the store at ADDRESS:". */
  readonly reason: string;
}

export interface AddressProblem extends ConnectionProblem {
  readonly address: string;
  /** Missing if the caller knows only the address. */
  readonly storeId?: number | undefined;
}

/** Whether the same attempt may succeed later, although nobody starts, configures or repairs anything. */
export function isTemporary({ kind }: ConnectionProblem): boolean {
  return kind === 'silent' || kind === 'interrupted';
}

/** Appends the problems to a message. Stores with the same reason are named together. */
export function withProblems(message: string, problems: readonly AddressProblem[] = []): string {
  if (problems.length === 0) return message;
  const clauses = [...new Set(problems.map(({ reason }) => reason))].map((reason) => {
    const addresses = problems.filter((problem) => problem.reason === reason).map(({ address }) => address);
    return `the ${addresses.length === 1 ? 'store' : 'stores'} at ${addresses.sort().join(', ')}: ${reason}`;
  });
  return `${message} (${clauses.join('; ')})`;
}

/** An `Unavailable` that knows its causes. Its message names them. */
export class Unreachable extends Unavailable {
  constructor(
    message: string,
    readonly problems: readonly AddressProblem[] = [],
  ) {
    super(withProblems(message, problems));
  }
}

/** The causes of an error. Code that is loaded with a solution has its own classes, so `instanceof` would miss some. */
export function problemsOf(error: unknown): readonly AddressProblem[] {
  return (error as Partial<Unreachable> | undefined)?.problems ?? [];
}

/** The latest problem of each store that has not answered since. */
export class RecentProblems {
  private readonly latest = new Map<number | undefined, { readonly problem: AddressProblem; readonly atMs: number }>();

  constructor(private readonly now: () => number) {}

  add(problems: readonly AddressProblem[]): void {
    for (const problem of problems) this.latest.set(problem.storeId, { problem, atMs: this.now() });
  }

  answered(storeId: number): void {
    this.latest.delete(storeId);
  }

  /** The problems that were observed at this time or later. */
  since(startMs: number): AddressProblem[] {
    return [...this.latest.values()].filter(({ atMs }) => atMs >= startMs).map(({ problem }) => problem);
  }
}
