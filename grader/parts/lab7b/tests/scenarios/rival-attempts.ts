/**
 * The scenario of lab7b in which two servers each attempt a `cas` of the same value, and the lost messages of the first
 * attempt arrive after the second has succeeded. Unlike a lost append, a lost `cas` cannot be made up for later.
 */
import type { ScenarioContext } from '#harness/scenario/context';
import type { DesignClient, DesignGroup } from '#harness/scenario/design/design-group';
import { purpose } from '#harness/simulation/choices/choices';
import type { Observation } from '#harness/simulation/faults/tactics/player';
import type { Operation } from '#kit/design/replicated-store';

import { HEAD_START_MS, ScriptRound, type Server, startScript } from './round';
import { inTime } from './scripts';
import { PROGRESS_MS } from './workload';

const SERVERS = purpose('rival attempts: how many servers');

/** One round, with a reader and one client for each attempt. */
class Duel {
  readonly round: ScriptRound;

  constructor(
    private readonly group: DesignGroup,
    private readonly clients: readonly DesignClient[],
    private readonly key: string,
  ) {
    this.round = new ScriptRound(group);
  }

  /** The proposer's question arrives, but not its answer. Later the proposer tries again, and gets that answer. */
  async loseAnswer(proposer: Server, rival: Server, others: readonly Server[], phase: number): Promise<void> {
    const witness = others[0]!;
    this.round.connect([proposer, witness]);
    this.beginFirst(proposer);
    await this.untilPhase(witness, phase);
    this.round.connect([rival, witness]);
    await this.executeSecond(rival, proposer);
    this.round.connect([proposer, witness]);
    await this.haunt(witness, proposer);
    await this.finish([rival]);
  }

  /**
   * The proposer's question is lost. The rival begins without the witness, and ends with it. So the witness has missed
   * the rival's first phase when it gets that question. This needs five servers.
   */
  async loseQuestion(proposer: Server, rival: Server, others: readonly Server[], phase: number): Promise<void> {
    const [witness, shared, last] = others as [Server, Server, Server];
    this.round.connect([proposer, witness, shared]);
    this.beginFirst(proposer);
    await this.untilPhase(proposer, phase);
    this.round.connect([rival, shared, last]);
    await this.executeSecond(rival, proposer, async () => {
      await this.untilPhase(rival, 2);
      this.round.connect([rival, shared, witness]);
    });
    this.round.connect([]);
    await this.haunt(proposer, witness);
    this.round.connect([proposer, witness, last]);
    await this.finish([rival, shared]);
  }

  private casOf({ id }: DesignClient): Operation {
    return { kind: 'cas', key: this.key, expected: 'old;', value: `${id};` };
  }

  private beginFirst(proposer: Server): void {
    const client = this.clients[1]!;
    this.round.separate(
      client.node,
      this.group.servers.filter((server) => server !== proposer),
    );
    void this.round.call(client, this.casOf(client));
  }

  /** The client reaches the other servers only after a while, in case that one of them leads. */
  private async executeSecond(rival: Server, proposer: Server, meanwhile?: () => Promise<void>): Promise<void> {
    const { context, servers } = this.group;
    const client = this.clients[2]!;
    this.round.separate(client.node, [proposer]);
    const from = servers.filter((server) => server !== rival).map(({ id }) => id);
    void context.simulation
      .sleep(HEAD_START_MS)
      .then(context.startFault({ kind: 'partition', side: [client.node.id], from }));
    const result = this.round.call(client, this.casOf(client));
    await meanwhile?.();
    await this.round.atMost(PROGRESS_MS, this.round.hideEnd(client, result));
  }

  /** Returns when the server sends its `phase`-th type of message to a server. That message is still in flight. */
  private async untilPhase({ id }: Server, phase: number): Promise<void> {
    const { context, servers } = this.group;
    const types = new Set<string>();
    const isLast = ({ kind, actor, other, type }: Observation): boolean =>
      kind === 'send' &&
      actor === id &&
      servers.some((server) => server.id === other) &&
      types.add(type!).size === phase;
    await context.tactics.next(isLast, HEAD_START_MS);
  }

  /** Old messages of a link arrive now, and again with each new message. */
  private async haunt({ id: from }: Server, { id: to }: Server): Promise<void> {
    const { context } = this.group;
    const end = context.tactics.start(
      { kind: 'ghosts', from, to, perMille: 1_000, areOlder: true },
      'they seemed lost',
    );
    context.network.sendGhosts(from, to);
    await context.simulation.sleep(HEAD_START_MS);
    end();
  }

  private async finish(absent: readonly Server[]): Promise<void> {
    const reader = this.clients[0]!;
    this.round.separate(reader.node, absent);
    await inTime(this.group, reader, { kind: 'get', key: this.key });
    await this.round.finish(reader, [this.key]);
  }
}

/** Each of three servers is the proposer in turn, and a message of its first or of its second phase is lost. */
export async function rivalAttempts(context: ScenarioContext): Promise<void> {
  const hasFive = context.simulation.choices.choose(SERVERS, 0, 0, 2) === 0;
  const group = startScript(context, hasFive ? 5 : 3);
  context.network.rememberMessages();
  const clients = [group.client(), group.client(), group.client()];
  for (let number = 0; number < 12; number++) {
    const duel = new Duel(group, clients, `k${number}`);
    const servers: Server[] = await duel.round.begin(clients[0]!, `k${number}`);
    const proposer = servers.splice(number % 3, 1)[0]!;
    const rival = servers.splice(number % 2, 1)[0]!;
    await duel[hasFive ? 'loseQuestion' : 'loseAnswer'](proposer, rival, servers, number < 6 ? 1 : 2);
  }
}
