/** Plays the events of a term: each one changes the model, and the files from which `class` and `term` work. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { stringify } from 'yaml';

import { zip } from '#teach/hand-in/testing/sample-hand-ins';

import { SampleTerm, solution, stubs } from './sample-term';
import {
  ASSIGNMENTS,
  type AssignmentName,
  type Decision,
  LAST_DAY,
  type Name,
  PEOPLE,
  POSSIBLE,
  TermModel,
  type Upload,
  authorFor,
} from './term-model';

export type TermEvent =
  | {
      readonly kind: 'hand in';
      readonly assignment: AssignmentName;
      readonly name: Name;
      readonly work: Upload['work'];
    }
  | { readonly kind: 'decide'; readonly assignment: AssignmentName; readonly name: Name; readonly decision: Decision }
  | { readonly kind: 'withdraw'; readonly name: Name }
  | { readonly kind: 'move deadline'; readonly assignment: AssignmentName }
  | { readonly kind: 'grade'; readonly assignment: AssignmentName }
  | { readonly kind: 'wait'; readonly days: number };

const FAILING_TESTS = { complete: 'nothing', half: 'lab2', broken: 'lab' } as const;

export function reasonFor(assignment: AssignmentName, name: Name): string {
  return `Private matter of ${name} in ${assignment}`;
}

export class PlayedTerm extends SampleTerm {
  readonly model: TermModel;
  private day = 1;
  /** Each event takes a minute. */
  private minute = 0;

  /** @param seedBaseOfDan Dan is in another section, which is graded into a folder of its own */
  constructor(
    budgetDays: number,
    readonly seedBaseOfDan: number,
  ) {
    super();
    this.model = new TermModel(budgetDays);
  }

  get now(): number {
    return Date.UTC(2027, 2, this.day, 1, this.minute);
  }

  get hasResults(): boolean {
    return existsSync(join(this.path, 'grades'));
  }

  async play(event: TermEvent): Promise<void> {
    const { model } = this;
    this.minute += 1;
    if (event.kind === 'wait') this.day += event.days;
    if (event.kind === 'hand in') this.upload(event.assignment, authorFor(event.name), event.work);
    if (event.kind === 'decide') model.decisions.set(`${event.assignment} ${event.name}`, event.decision);
    if (event.kind === 'withdraw') model.withdrawn.add(event.name);
    if (event.kind === 'move deadline' && (event.assignment === 'b' || model.deadlines.a + 1 < model.deadlines.b))
      model.deadlines[event.assignment] += 1;
    this.write({ 'course.yml': this.courseFile(), 'roster.csv': this.gradebook() });
    if (event.kind === 'grade') await this.gradeSections(event.assignment);
  }

  /** Nobody hands in stubs after other work, or anything after complete work. */
  private upload(assignment: AssignmentName, author: Name, work: Upload['work']): void {
    const earlier = this.model.uploadsOf(assignment, author);
    if (earlier.some((each) => each.work === 'complete' || work === 'stubs')) return;
    this.model.uploads.set(`${assignment} ${author}`, [...earlier, { day: this.day, work }]);
    const time = new Date(this.now).toISOString().slice(0, 19).replace(/[T:]/g, '-');
    const files = work === 'stubs' ? stubs('kv') : solution('kv', FAILING_TESTS[work]);
    this.write({ [`${assignment}-${author === 'dan' ? 2 : 1}/Lab_${author}_attempt_${time}_kv.zip`]: zip(files) });
  }

  private async gradeSections(assignment: AssignmentName): Promise<void> {
    for (const [i, seedBase] of [1, this.seedBaseOfDan].entries()) {
      const out = `${assignment}-${i + 1}`;
      if (existsSync(join(this.path, out))) await this.grade(assignment, out, 'roster.csv', { out, seedBase });
    }
  }

  private courseFile(): string {
    const { budgetDays, withdrawn, deadlines } = this.model;
    const assignments = ASSIGNMENTS.map((assignment) => ({
      parts: { lab1: POSSIBLE / 2, lab2aa: POSSIBLE / 2 },
      deadline: `${new Date(Date.UTC(2027, 2, deadlines[assignment])).toISOString().slice(0, 10)} 23:59`,
      late: { penalty: '10%', 'last-day': LAST_DAY },
      students: Object.fromEntries(PEOPLE.map((name) => [name, this.entryOf(assignment, name)])),
    }));
    return stringify({
      timezone: 'UTC',
      'late-budget': budgetDays === 0 ? undefined : `${budgetDays} days`,
      students: Object.fromEntries([...withdrawn].map((name) => [name, { withdrawn: true }])),
      assignments: Object.fromEntries(ASSIGNMENTS.map((name, i) => [name, assignments[i]])),
    });
  }

  private entryOf(assignment: AssignmentName, name: Name): object {
    const { extensionDays, excusedIn, add, score } = this.model.decision(assignment, name);
    const excused = excusedIn === 'course file' || undefined;
    const reason = (excused ?? add ?? score) === undefined ? undefined : reasonFor(assignment, name);
    return { extension: extensionDays && `${extensionDays} days`, excused, add, score, reason };
  }

  /** An export of Blackboard. */
  private gradebook(): string {
    const columns = ASSIGNMENTS.map((name, i) => `TypeKV ${name} [Total Pts: ${POSSIBLE} Score] |${i + 1}`);
    const rows = PEOPLE.map((name) => [
      ...[name, '', name, authorFor(name) === 'ada' ? 'red' : ''],
      ...ASSIGNMENTS.map((each) => {
        const { excusedIn, inGradebook = '' } = this.model.decision(each, name);
        return excusedIn === 'gradebook' ? 'Exempt' : inGradebook;
      }),
    ]);
    return [['Last Name', 'First Name', 'Username', 'group', ...columns], ...rows].join('\n');
  }
}
