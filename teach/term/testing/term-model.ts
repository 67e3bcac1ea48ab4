/**
 * The rules of a term as the manual states them, for a course with one policy. The model knows everything that the
 * students have handed in, and nothing about when it was graded. It imports nothing.
 */

export const PEOPLE = ['ada', 'bob', 'cy', 'dan'] as const;
export type Name = (typeof PEOPLE)[number];
/** In the order of their deadlines. */
export const ASSIGNMENTS = ['a', 'b'] as const;
export type AssignmentName = (typeof ASSIGNMENTS)[number];

export const POSSIBLE = 20;
export const LAST_DAY = 2;
/** What each kind of work earns. */
export const POINTS = { complete: 20, half: 10, broken: 0, stubs: 0 } as const;

export interface Upload {
  readonly day: number;
  readonly work: keyof typeof POINTS;
}

/** What the instructor has decided for one person in one assignment. */
export interface Decision {
  readonly extensionDays?: number;
  readonly excusedIn?: 'course file' | 'gradebook';
  /** A grade that the instructor has typed into the gradebook. */
  readonly inGradebook?: 0 | 7;
  readonly add?: number;
  readonly score?: 0;
}

/** Ada and Bob are a group, for which Ada hands in. */
export function authorFor(name: Name): Name {
  return name === 'bob' ? 'ada' : name;
}

export class TermModel {
  /** The last day that is on time. */
  readonly deadlines = { a: 3, b: 6 };
  readonly withdrawn = new Set<Name>();
  readonly decisions = new Map<`${AssignmentName} ${Name}`, Decision>();
  /** By author, the oldest first. */
  readonly uploads = new Map<`${AssignmentName} ${Name}`, Upload[]>();

  constructor(readonly budgetDays: number) {}

  decision(assignment: AssignmentName, name: Name): Decision {
    return this.decisions.get(`${assignment} ${name}`) ?? {};
  }

  uploadsOf(assignment: AssignmentName, name: Name): readonly Upload[] {
    return this.uploads.get(`${assignment} ${authorFor(name)}`) ?? [];
  }

  /**
   * The cells of a person: a score, `EX`, or an empty text if they have handed in nothing.
   * @param isConfirmed whether the last days are over, and the instructor has confirmed the lists of missing work
   */
  cells(name: Name, isConfirmed = false): string[] {
    let budget = this.budgetDays;
    return ASSIGNMENTS.map((assignment) => {
      const { excusedIn, add = 0, score } = this.decision(assignment, name);
      if (excusedIn !== undefined) return 'EX';
      if (score !== undefined) return '0';
      const work = this.countingWork(assignment, name);
      if (work === undefined) return isConfirmed && this.isListed(assignment, name) ? String(Math.max(0, add)) : '';
      const paid = work.points === 0 ? 0 : Math.min(work.daysLate, budget);
      budget -= paid;
      const penalty = (work.points * (work.daysLate - paid)) / 10;
      return String(Math.max(0, work.points - penalty + add));
    });
  }

  /** Whether a zero is doubtful: the work has no points or came too late, and nobody has decided on the score. */
  hasZeroOnWork(assignment: AssignmentName, name: Name): boolean {
    const { excusedIn, score } = this.decision(assignment, name);
    if (this.withdrawn.has(name) || excusedIn !== undefined || score !== undefined) return false;
    return this.countingWork(assignment, name)?.points === 0;
  }

  /**
   * Whether a person is on the list of missing work after the last day. Another grade in the gradebook is a conflict.
   */
  isListed(assignment: AssignmentName, name: Name): boolean {
    const { excusedIn, score, inGradebook = 0 } = this.decision(assignment, name);
    if (this.withdrawn.has(name) || excusedIn !== undefined || score !== undefined) return false;
    return this.uploadsOf(assignment, name).length === 0 && inGradebook === 0;
  }

  /** The last upload until the end of the late days. A group has the longest extension of its members. */
  private countingWork(assignment: AssignmentName, name: Name): { points: number; daysLate: number } | undefined {
    const group = PEOPLE.filter((other) => authorFor(other) === authorFor(name));
    const extensions = group.map((member) => this.decision(assignment, member).extensionDays ?? 0);
    const due = this.deadlines[assignment] + Math.max(...extensions);
    const uploads = this.uploadsOf(assignment, name);
    const accepted = uploads.findLast(({ day }) => day <= due + LAST_DAY);
    if (accepted === undefined) return uploads.length === 0 ? undefined : { points: 0, daysLate: 0 };
    return { points: POINTS[accepted.work], daysLate: Math.max(0, accepted.day - due) };
  }
}
