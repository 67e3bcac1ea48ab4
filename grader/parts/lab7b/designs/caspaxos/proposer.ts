import type { Node } from '#kit/design/replicated-store';

import { type Ballot, compareBallots } from './ballot';
import type { Accept, Accepted, Answer, Message, Prepare, Promised, Send } from './messages';
import { type Command, applyCommand } from './register';

const PHASE_TIMEOUT_MS = 80;
const BACKOFF_MS_MIN = 20;
const BACKOFF_DOUBLINGS_MAX = 3;

/** Executes the commands that one server receives. Each key has one attempt at a time, for all commands that wait. */
export class PaxosProposer {
  /** Per key and client: the command that waits. */
  private readonly queues = new Map<string, Map<number, Command>>();
  /** Per key: the phase that waits for answers. */
  private readonly phases = new Map<string, (from: number, answer: Answer) => void>();
  private counter = 0;

  constructor(
    private readonly node: Node<Message>,
    private readonly incarnation: number,
    private readonly send: Send,
    private readonly promisedFor: (key: string) => Ballot,
  ) {}

  get busyKeys(): number {
    return this.queues.size;
  }

  submit(command: Command): void {
    const { key } = command.operation;
    const queue = this.queues.get(key);
    if (queue === undefined) void this.serve(key, new Map([[command.client, command]]));
    else if (command.sequence > (queue.get(command.client)?.sequence ?? 0)) queue.set(command.client, command);
  }

  receive(from: number, answer: Answer): void {
    if (answer.type === 'refused') this.counter = Math.max(this.counter, answer.promised[0]);
    this.phases.get(answer.key)?.(from, answer);
  }

  private async serve(key: string, queue: Map<number, Command>): Promise<void> {
    const { runtime } = this.node;
    this.queues.set(key, queue);
    let failures = 0;
    while (queue.size > 0) {
      const commands = [...queue.values()];
      if (await this.attempt(key, commands)) {
        for (const command of commands) if (queue.get(command.client) === command) queue.delete(command.client);
        failures = 0;
      } else {
        // Two proposers can refuse each other for ever. A random pause lets one of them finish.
        await runtime.sleep(runtime.random(BACKOFF_MS_MIN << Math.min(failures++, BACKOFF_DOUBLINGS_MAX)));
      }
    }
    this.queues.delete(key);
  }

  /** @returns whether the commands were executed and answered */
  private async attempt(key: string, commands: readonly Command[]): Promise<boolean> {
    this.counter = Math.max(this.counter, this.promisedFor(key)[0]) + 1;
    const ballot: Ballot = [this.counter, this.node.id, this.incarnation];
    const promises = await this.askMajority<Promised>({ type: 'prepare', key, ballot }, 'promised');
    if (promises === undefined) return false;
    const newest = promises.reduce((best, other) => (compareBallots(other.accepted, best.accepted) > 0 ? other : best));
    let { register } = newest;
    const results = commands.map((command) => {
      const [next, result] = applyCommand(register, command);
      register = next;
      return result;
    });
    // A register that only a minority has accepted can still be lost. So even a read must write it back first.
    const isChosen = promises.every(({ accepted }) => compareBallots(accepted, newest.accepted) === 0);
    if (register !== newest.register || !isChosen) {
      const acceptances = await this.askMajority<Accepted>({ type: 'accept', key, ballot, register }, 'accepted');
      if (acceptances === undefined) return false;
    }
    for (const [i, { client, sequence }] of commands.entries())
      this.send(client, { type: 'reply', sequence, result: results[i]! });
    return true;
  }

  /** @returns the answers of a majority; `undefined` after a refusal or a timeout */
  private askMajority<Wanted extends Answer>(
    message: Prepare | Accept,
    wanted: Wanted['type'],
  ): Promise<Wanted[] | undefined> {
    const { servers, runtime } = this.node;
    return new Promise((resolve) => {
      const answers = new Map<number, Wanted>();
      const end = (majority?: Wanted[]): void => {
        timer.cancel();
        this.phases.delete(message.key);
        resolve(majority);
      };
      const timer = runtime.setTimer(PHASE_TIMEOUT_MS, () => end());
      this.phases.set(message.key, (from, answer) => {
        if (compareBallots(answer.ballot, message.ballot) !== 0) return;
        if (answer.type === 'refused') return end();
        if (answer.type === wanted) answers.set(from, answer as Wanted);
        if (answers.size > servers.length / 2) end([...answers.values()]);
      });
      for (const server of servers) this.send(server, message);
    });
  }
}
