import type { CheckSubject } from '#harness/verdict/subject';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import type { NoteData } from '#harness/trace/vocabulary';
import type { Property } from '#harness/verdict/property';
import { frozen } from '#harness/simulation/own-data';
import type { EngineSnapshot } from '#kit/engine';
import type { Callback } from '#kit/store/callback';
import type { RegionError } from '#kit/wire/error';
import type { RaftCmdResponse } from '#kit/wire/raft-command';
import type { Diagnosis } from '#harness/verdict/cause';

/** The property that a wrong number or kind of answers violates. */
export const ONE_ANSWER = 'one answer each';

type Answer = RegionError | 'done' | 'unknown';

type AnswerData = Pick<NoteData['result'], 'answer' | 'error' | 'is'>;

/** What has become of a command. While it is `open`, it may still take effect or be lost. */
type Outcome = 'done' | 'refused' | 'open';

/** Records the answers to a command. */
export class FakeCallback implements Callback {
  /** Is called at each answer. */
  onAnswer: (reader?: EngineSnapshot) => void = () => undefined;
  /** Receives each answer as text and as data, for reports. */
  onRecorded: (text: string, data: AnswerData) => void = () => undefined;
  /** Whether the command changes something and has entered the log, so that a refusal of it can be false. */
  mayTakeEffect = false;
  private readonly answers: Answer[] = [];
  /** The response of the last answer, and whether it came with a reader. */
  last: { readonly response: RaftCmdResponse; readonly hasReader: boolean } | undefined;

  /**
   * @param what names the command in messages: `put "k" at 3@1`
   * @param property the property that a wrong answer violates
   */
  constructor(
    readonly what: string,
    private readonly property: Property = ONE_ANSWER,
  ) {}

  answer(response: RaftCmdResponse, reader?: EngineSnapshot): void {
    this.record(response.header?.error ?? 'done');
    this.last = { response, hasReader: reader !== undefined };
    this.onAnswer(reader);
    reader?.close();
  }

  /** Returns the object that is passed to the solution. It exposes only the methods of `Callback`. */
  view(): Callback {
    return Object.freeze<Callback>({
      // The caller of a command reads the response later.
      answer: (response, reader) => this.answer(frozen(response), reader),
      outcomeUnknown: () => this.outcomeUnknown(),
    });
  }

  outcomeUnknown(): void {
    this.record('unknown');
  }

  private record(answer: Answer): void {
    this.answers.push(answer);
    this.onRecorded(describeAnswer(answer), answerData(answer));
  }

  /** @param outcome the command's outcome, if a committed entry has decided it. It only judges if an answer is harm */
  expectNothingYet(why: string, outcome: Outcome = 'open'): void {
    check(
      this.answers.length === 0,
      this.property,
      () => `${this.what}: expected no answer yet, because ${why}; found ${this.describe()}.`,
      () => this.about('no answer', outcome),
    );
  }

  expectDone(why: string): void {
    this.expect(this.answers[0] === 'done', 'done', why, 'done');
  }

  expectStale(why: string): void {
    this.expectError('staleCommand', why);
  }

  expectUnknown(why: string): void {
    this.expect(this.answers[0] === 'unknown', 'a call of outcomeUnknown', why, 'open');
  }

  /** Checks that the command has not been answered with success. */
  expectNotDone(why: string): void {
    const isRight = this.answers.length === 0 || (this.answers.length === 1 && this.answers[0] !== 'done');
    check(
      isRight,
      ONE_ANSWER,
      () => `${this.what}: expected at most one answer, not done, because ${why}; found ${this.describe()}.`,
      () => this.about('an error, or no answer', 'refused'),
    );
  }

  /** @param name the field of `RegionError` that is set */
  expectError(name: keyof RegionError, why: string): void {
    const [error] = this.answers;
    this.expect(isRegionError(error) && error[name] !== undefined, errorName(name), why, 'refused');
  }

  /** Expects an error that has only a message, as created by `adminRefused`. */
  expectAdminRefused(why: string): void {
    const [error] = this.answers;
    const isRefused = isRegionError(error) && error.message !== '' && nameOf(error) === undefined;
    // Success can be true: the removal of a peer that does not exist has nothing to do.
    this.expect(isRefused, 'an error of adminRefused, which has only a message', why, undefined);
  }

  /** Expects a `NotLeader` error, and returns it. */
  expectNotLeader(why: string): NonNullable<RegionError['notLeader']> {
    this.expectError('notLeader', why);
    return (this.answers[0] as RegionError).notLeader!;
  }

  private expect(isRight: boolean, expected: string, why: string, outcome: Outcome | undefined): void {
    check(
      isRight && this.answers.length === 1,
      this.property,
      () => `${this.what}: expected exactly one answer, ${expected}, because ${why}; found ${this.describe()}.`,
      () => this.about(expected, outcome),
    );
  }

  private about(expected: string, outcome: Outcome | undefined): CheckSubject & Diagnosis {
    const unsafe = outcome !== undefined && this.contradicts(outcome);
    return { call: this.what, comparison: compareValues(expected, this.describe(), 'answer'), unsafe };
  }

  /** Whether the client was told a wrong outcome. It gets only the first answer. */
  private contradicts(outcome: Outcome): boolean {
    const [answer] = this.answers;
    if (answer === 'done') return outcome !== 'done';
    if (!isRegionError(answer) || !this.mayTakeEffect || outcome === 'refused') return false;
    // These errors come from `checkEpoch`. If it is too strict, the command really has no effect.
    return answer.epochNotMatch === undefined && answer.keyNotInRegion === undefined;
  }

  /** Describes the answers so far. */
  describe(): string {
    return this.answers.length === 0 ? 'no answer' : this.answers.map(describeAnswer).join(', then ');
  }
}

function isRegionError(answer: Answer | undefined): answer is RegionError {
  return typeof answer === 'object';
}

function describeAnswer(answer: Answer): string {
  if (answer === 'done') return 'done';
  if (answer === 'unknown') return 'a call of outcomeUnknown';
  const field = nameOf(answer);
  return `${field === undefined ? 'adminRefused' : errorName(field)} (${answer.message})`;
}

function answerData(answer: Answer): AnswerData {
  if (answer === 'done' || answer === 'unknown') return { answer };
  const field = nameOf(answer);
  return { answer: 'error', is: 'refusal', error: field === undefined ? answer.message : errorName(field) };
}

/** The field of a `RegionError` that says which error it is. */
function nameOf(error: RegionError): string | undefined {
  return Object.entries(error).find(([, value]) => typeof value === 'object' && value !== undefined)?.[0];
}

/** Converts a field of `RegionError` to the error's name: `staleCommand` becomes `StaleCommand`. */
function errorName(field: string): string {
  return `${field.charAt(0).toUpperCase()}${field.slice(1)}`;
}
