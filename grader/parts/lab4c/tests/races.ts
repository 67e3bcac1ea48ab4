/**
 * Goal: a request is atomic, however it divides its work and whatever it remembers. Method: at each of its calls of the
 * store, pause it and run other requests, or let the call fail. Also let another leader change the data after it.
 * Random schedules seldom hit these cases, so they are enumerated. `SerialCheck` judges all responses and writes.
 */
import { type Handler, describeRequest, describeResponse } from '#grader/parts/scenarios/mvcc/transaction-requests';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import type { Property } from '#harness/verdict/property';
import { RunFailed } from '#harness/verdict/verdict';
import { TypeKVError } from '#kit/errors';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';

import { failEachRead } from './failed-reads';
import {
  type AnyStep,
  HISTORIES,
  INITIAL,
  KEYS,
  ONE_OBSTACLE_HISTORIES,
  RIVAL_HISTORIES,
  type Race,
  type RaceRequests,
  type Step,
  after,
  followsPrimary,
  isWorthPadding,
  paddedRacesOf,
  racesOf,
  unseenRacesOf,
} from './race-cases';
import { SerialCheck } from './serial-check';

/** If the other requests take longer, they wait for the paused one, which then continues. */
const PAUSE_MS_MAX = 100;

export interface Races {
  readonly seeds: number;
  readonly setting: Setting<number>;
  /** Runs all cases of the request that the setting selects, each as a part. The setting must not be 0. */
  readonly run: (context: ScenarioContext) => Promise<void>;
  /** Like `run`, but the cases let the reads of the request fail. */
  readonly failReads: (context: ScenarioContext) => Promise<void>;
  /** Like `run`, but the request has many other keys, and its keys have many records. */
  readonly runPadded: (context: ScenarioContext) => Promise<void>;
}

/** Divides the cases among the seeds of a test, so that any `seeds` consecutive seeds run all of them. */
export function races(requests: RaceRequests, property: Property, seeds: number): Races {
  const count = requests.disturbed(0n).length;
  const setting: Setting<number> = {
    name: 'disturbedRequest',
    meaning: 'Which request is disturbed: the test pauses it or lets it fail. With 0, there is none.',
    default: 0,
    isCyclic: true,
    // Two of three seeds draw settings.
    values: Array.from({ length: Math.floor((2 * seeds) / 3) }, (_, i) => (i < count ? i + 1 : 0)),
  };
  return {
    seeds,
    setting,
    run: (context) => disturbRequest(context, requests, context.setting(setting), property, false),
    failReads: (context) => failReads(context, requests, context.setting(setting)),
    async runPadded(context) {
      await disturbRequest(context, requests, context.setting(setting), property, true);
      await failPaddedReads(context, requests, context.setting(setting));
    },
  };
}

/** After each history of the keys "a" and "b", the test lets each read of one request fail in turn. */
async function failReads(context: ScenarioContext, { disturbed }: RaceRequests, number: number): Promise<void> {
  for (const { now, steps: history } of [...HISTORIES, ...RIVAL_HISTORIES]) {
    const step = disturbed(now)[number - 1]!;
    const region = history.reduce(after, INITIAL);
    if (followsPrimary(after(region, step))) await context.part(() => failEachRead(context, region, step));
  }
}

/** Like `failReads`, for the first reads of a request with many other keys. */
async function failPaddedReads(context: ScenarioContext, { disturbed }: RaceRequests, number: number): Promise<void> {
  for (const { now, steps: history } of ONE_OBSTACLE_HISTORIES) {
    const [step, region] = [disturbed(now)[number - 1]!, history.reduce(after, INITIAL)];
    if (isWorthPadding(step) && followsPrimary(after(region, step)))
      await context.part(() => failEachRead(context, region, step, true));
  }
}

/**
 * Transaction 20 writes the keys "a" and "b". After each of its `HISTORIES`, the test sends one request, and disturbs
 * it in each way that `racesOf` and `unseenRacesOf` list. A failure begins with what the test has done. Each response
 * and each write must follow the rules in request-rules.ts, as if the request had run alone at one moment.
 * @param number the position of the request in `disturbed`, from 1
 */
async function disturbRequest(
  context: ScenarioContext,
  { disturbed, handled }: RaceRequests,
  number: number,
  property: Property,
  isPadded: boolean,
): Promise<void> {
  const later = context.inputs.some('later requests', handled);
  const callsMax = new Map<readonly Step[], number>();
  for (const listRaces of isPadded ? [paddedRacesOf] : [racesOf, unseenRacesOf])
    for (const [i, { now, steps: history }] of HISTORIES.entries()) {
      const step = disturbed(now)[number - 1]!;
      const region = history.reduce(after, INITIAL);
      if (!followsPrimary(after(region, step))) continue;
      // A skipped case gets its number too, because the numbers must not depend on the solution.
      for (const race of listRaces(region, step, handled))
        await context.part(async () => {
          if (race.call > (callsMax.get(history) ?? Infinity)) return;
          const serial = await SerialCheck.create(context, property, INITIAL);
          const turn = isPadded ? number + i : undefined;
          const calls = await new RaceRun(context, serial, handled, step, { ...race, turn }).run(history, later);
          // A failure can hide the later calls.
          if (race.failure === undefined) callsMax.set(history, Math.max(callsMax.get(history) ?? 1, calls));
        });
    }
}

function listNames(steps: readonly AnyStep[]): string {
  return [...new Set(steps.map(({ name }) => name))].join(', then ');
}

type Run<Result> = (transaction: MvccTransaction) => Promise<Result>;

/** One case, on a new store. */
class RaceRun {
  private readonly calls: Promise<unknown>[] = [];
  private others: Promise<void> | undefined;
  private error: Error | undefined;

  constructor(
    private readonly context: ScenarioContext,
    private readonly serial: SerialCheck,
    private readonly handled: readonly Step[],
    private readonly step: Step,
    private readonly race: Race,
  ) {}

  /** @returns how often the disturbed request has called the store */
  async run(history: readonly Step[], later: readonly Step[]): Promise<number> {
    const { serial, step, race } = this;
    await this.send(history);
    await serial.region
      .send(step.name, step.request, (...args) => this.handle(...args), race.turn)
      .catch(this.ignoreInjected);
    await Promise.all([this.others, Promise.allSettled(this.calls)]);
    if (race.call === 0) {
      serial.preface = `After a ${step.name}, another leader ran ${listNames(race.others)}. `;
      for (const other of race.others) await this.runElsewhere(other);
    }

    const isIdle = (other: Step): boolean => after(serial.model, other) === serial.model;
    if (race.probes) await this.send(later.filter(isIdle));
    else if (race.call === 0) await this.send(later.filter((other) => other.name === step.name && isIdle(other)));
    if (race.call === 0 || race.failure !== undefined) await this.send([step]);
    return this.calls.length;
  }

  private async send(steps: readonly AnyStep[], isElsewhere = false): Promise<void> {
    for (const step of steps) {
      const name = this.handled.find((each) => each.name === step.name)?.name;
      if (name === undefined || isElsewhere) await this.runElsewhere(step);
      else await this.serial.region.send(name, step.request);
    }
  }

  private async runElsewhere(step: AnyStep): Promise<void> {
    await this.serial.runOnModel((region) => after(region, step), KEYS);
    this.serial.region
      .subject('another leader')
      .tell(() => `Another leader runs \`${describeRequest(step.name, step.request)}\``);
  }

  private async handle(handler: Handler, store: MvccStore, request: never): Promise<unknown> {
    const { name } = this.step;
    const checkNoFailure = (found: () => string): void =>
      check(
        this.error === undefined,
        'errors of the store',
        () => `${this.serial.preface}Expected that ${name} passes on the error of the store. It ${found()}.`,
      );
    const disturbing: MvccStore = {
      read: (start, run) => this.call('read', run, (inner) => store.read(start, inner)),
      update: (start, [...keys], run) => this.call('update', run, (inner) => store.update(start, keys, inner)),
    };
    try {
      const response = await handler(disturbing, request);
      checkNoFailure(() => `returned \`${describeResponse(name, response)}\``);
      return response;
    } catch (error) {
      if (error !== this.error && !RunFailed.is(error)) checkNoFailure(() => `threw another error: ${String(error)}`);
      throw error;
    }
  }

  private call<Result>(method: string, run: Run<Result>, call: (run: Run<Result>) => Promise<Result>): Promise<Result> {
    const number = this.calls.length + 1;
    const result = number === this.race.call ? this.disturb(`store.${method} (call ${number})`, run, call) : call(run);
    this.calls.push(result);
    return result;
  }

  private async disturb<Result>(
    where: string,
    run: Run<Result>,
    call: (run: Run<Result>) => Promise<Result>,
  ): Promise<Result> {
    const { pause, failure } = this.race;
    if (pause === 'before') await this.pause(`before ${where}`);
    if (failure === 'at once') this.fail(where, 'at once');
    const result = await call(async (transaction) => {
      const response = await run(transaction);
      if (pause === 'in') await this.pause(`after the reads in ${where}`);
      if (failure === 'after its reads') this.fail(where, 'and wrote nothing');
      return response;
    });
    if (failure === 'after its write') this.fail(where, 'although it took effect');
    return result;
  }

  private async pause(where: string): Promise<void> {
    const { others, isElsewhere } = this.race;
    const action = isElsewhere ? 'another leader ran' : 'sent';
    this.tell(`The test paused ${this.step.name} ${where}, and ${action} ${listNames(others)}`);
    // An equal request may share the result of the paused one, and so its error.
    this.others = this.send(others, isElsewhere).catch(this.ignoreInjected);
    await Promise.race([this.others, this.context.simulation.sleep(PAUSE_MS_MAX)]);
  }

  private fail(where: string, how: string): never {
    this.tell(`In a ${this.step.name}, ${where} rejected ${how}`);
    throw (this.error = new TypeKVError('NotLeader', 'the leader has changed'));
  }

  private readonly ignoreInjected = (error: unknown): void => {
    if (this.error === undefined || error !== this.error) throw error;
  };

  private tell(sentence: string): void {
    this.serial.preface += `${sentence}. `;
  }
}
