import { check } from '#harness/scenario/check';
import type { DesignClient, DesignGroup } from '#harness/scenario/design/design-group';
import type { Address } from '#harness/simulation/address';
import { purpose } from '#harness/simulation/choices/choices';
import type { ClientOperation } from '#harness/verdict/verdict';
import type { Operation, Result } from '#kit/design/replicated-store';

const KEY = purpose('design: which key');
const KIND = purpose('design: which operation');
const PAUSE = purpose('design: pause');

/** The virtual time in which an operation must complete while a majority is connected. */
export const PROGRESS_MS = 10_000;

/** This key gets only appends, so nothing hides a lost or repeated one. */
export const LOG = 'log';
const KEYS = [LOG, LOG, LOG, 'x', 'y'];
const OPERATIONS_MAX = 2_000;

export interface WorkloadOptions {
  /** Whether all operations use `LOG`, where each mistake shows. Default: false. */
  readonly hasOneKey?: boolean;
  /** Whether the last client writes, too. Default: it only reads. */
  readonly allWrite?: boolean;
  /** Whether `runWhile` has a further client that looks for stale reads; see `probe`. Default: false. */
  readonly hasProbe?: boolean;
}

interface Append {
  readonly part: string;
  readonly request: ClientOperation;
}

/** Random operations of several clients. Every value is unique. */
export class MixedWorkload {
  readonly clients: readonly DesignClient[];
  private readonly prober: DesignClient | undefined;
  private probing: Promise<unknown> | undefined;
  private readonly acknowledged: Append[] = [];
  private readonly counts = new Map<number, number>();
  private readonly lastSeen = new Map<string, string | null>();

  constructor(
    private readonly group: DesignGroup,
    clientCount: number,
    private readonly options: WorkloadOptions = {},
  ) {
    this.clients = Array.from({ length: clientCount }, () => group.client());
    this.prober = options.hasProbe === true ? group.client() : undefined;
  }

  /** Runs operations with short pauses while `continues` is true. */
  async runWhile(continues: () => boolean): Promise<void> {
    const { context } = this.group;
    const run = async (client: DesignClient): Promise<void> => {
      for (let number = 1; number <= OPERATIONS_MAX && continues(); number++) {
        const pauseMs = context.simulation.choices.choose(PAUSE, client.id, number, 80) - 40;
        if (pauseMs > 0 && !context.leavesOut(client.id, number)) await context.simulation.sleep(pauseMs);
        await this.step(client);
      }
    };
    await Promise.all(this.clients.map(run));
    await this.probing;
  }

  /**
   * Reads `LOG` as soon as a new server has acknowledged an append. The reading client has been idle, so it probably
   * asks the previous server, which may not know yet that it was replaced.
   */
  private probe(server: Address | undefined): void {
    const { prober } = this;
    if (prober === undefined || this.probing !== undefined || prober.server() === server) return;
    this.probing = this.execute(prober, { kind: 'get', key: LOG })
      .catch((error: unknown) => this.group.context.simulation.failWith(error))
      .finally(() => (this.probing = undefined));
  }

  /** Each client runs `count` operations. Each operation must complete in time. */
  async runEach(count: number, situation: string, limitMs = PROGRESS_MS): Promise<void> {
    const run = async (client: DesignClient): Promise<void> => {
      for (let i = 0; i < count; i++)
        await this.group.context.within(limitMs, `an operation ${situation}`, this.step(client));
    };
    await Promise.all(this.clients.map(run));
  }

  /** A new client reads all keys. Then the whole history is checked. */
  async audit(): Promise<void> {
    const client = this.group.client();
    for (const key of new Set(KEYS))
      await this.group.context.within(PROGRESS_MS, 'a get of a new client', this.execute(client, { kind: 'get', key }));
    this.group.checkHistory();
  }

  private async step(client: DesignClient): Promise<void> {
    const number = (this.counts.get(client.id) ?? 0) + 1;
    this.counts.set(client.id, number);
    const operation = this.draw(client, number);
    const result = await this.execute(client, operation);
    const name = `${client.id} ${operation.key}`;
    if (operation.kind === 'get') this.lastSeen.set(name, (result ?? null) as string | null);
    else if (operation.kind === 'put' || result === true) this.lastSeen.set(name, operation.value);
  }

  private draw({ id }: DesignClient, number: number): Operation {
    const { choices } = this.group.context.simulation;
    const key = this.options.hasOneKey === true ? LOG : KEYS[choices.choose(KEY, id, number, KEYS.length)]!;
    const tenth = choices.choose(KIND, id, number, 10);
    const value = `${id}.${number};`;
    // A client that writes soon leaves an isolated leader. The last client only reads, so it may stay.
    const onlyReads = this.options.allWrite !== true && id === this.clients.at(-1)!.id;
    if (tenth < 2 || onlyReads) return { kind: 'get', key };
    if (key === LOG || tenth < 4) return { kind: 'append', key, value };
    if (tenth < 6) return { kind: 'put', key, value };
    return { kind: 'cas', key, expected: this.lastSeen.get(`${id} ${key}`) ?? null, value };
  }

  /** Checks each get of `LOG` at once, so that the run ends near the cause of a lost or repeated append. */
  private async execute(client: DesignClient, operation: Operation): Promise<Result | undefined> {
    const before = this.acknowledged.length;
    const result = await client.execute(operation);
    if (result === undefined || operation.key !== LOG) return result;
    if (operation.kind === 'get') checkAppends(client, String(result ?? ''), this.acknowledged.slice(0, before));
    else {
      this.acknowledged.push({ part: operation.value, request: client.lastOperation() });
      this.probe(client.server());
    }
    return result;
  }
}

function checkAppends(client: DesignClient, value: string, acknowledged: readonly Append[]): void {
  const found = new Set<string>();
  const get = `get("${LOG}") of client ${client.id}`;
  const about = (part: string | undefined) => ({
    requests: [
      ...acknowledged.filter((each) => each.part === part).map(({ request }) => request),
      client.lastOperation(),
    ],
    unsafe: true,
  });
  for (const part of value.match(/[^;]*;/g) ?? []) {
    check(
      !found.has(part),
      'linearizability',
      () => `An append took effect twice: ${get} found "${part}" twice.`,
      () => about(part),
    );
    found.add(part);
  }
  const missing = acknowledged.find(({ part }) => !found.has(part))?.part;
  check(
    missing === undefined,
    'linearizability',
    () =>
      `An update is lost, or a read is stale: append("${LOG}", "${missing}") had completed before ${get} began, ` +
      'but the result does not contain it.',
    () => about(missing),
  );
}
