/** Chooses the hint and the commands at the end of a failure. */
import { type FailureReport, NO_REPLAY } from '#harness/report/report-data';

import { type FailureFacts, type Repeat, brokenClause, isSymptomFirst, readReplay } from './facts';

/** Something that the reader can do next. */
export interface Action {
  readonly label: 'First' | 'Hint' | 'More' | 'Read' | 'Test' | 'Repeat' | 'Debug' | 'Report';
  /** The words that introduce a command, if its label is not enough. */
  readonly purpose?: string;
  readonly text: string;
  readonly isCommand: boolean;
}

/** With full help: the first hint, or else where to find help. */
export function helpActions(facts: FailureFacts, { isLong }: { isLong: boolean }): Action[] {
  const { earlier, hint, repeat, debug, docs, cause, reportPath } = facts;
  const showsHint = hint !== undefined && !hintsMayMislead(facts);
  const needsPage = (!showsHint || reportPath === undefined) && cause?.kind !== 'missing export';
  return [
    ...command('First', earlier?.command),
    ...(hintsMayMislead(facts) ? [] : hintActions(facts, isLong)),
    ...(needsPage ? advice('Read', docs) : []),
    ...testAction(facts),
    ...repeatAction(repeat),
    ...command('Debug', debug),
    ...advice('Report', reportPath),
  ];
}

/**
 * The hints of this test would mislead if the cause may be in an earlier part, or is a wait that never ends. A clause
 * has its own hints.
 */
export function hintsMayMislead(facts: FailureFacts): boolean {
  return (facts.earlier !== undefined || facts.cause?.kind === 'endless wait') && brokenClause(facts) === undefined;
}

/** A long failure has no room for the command that shows more hints. */
function hintActions({ hint, hintCommands }: FailureFacts, isLong: boolean): Action[] {
  if (hint === undefined) return command('More', hintCommands?.next);
  return [...advice('Hint', hint.text), ...(hint.count > 1 && !isLong ? command('More', hintCommands?.next) : [])];
}

/** With the symptom first: the tools that find the mistake, and the command that shows what is withheld. */
export function toolActions(facts: FailureFacts): Action[] {
  const { earlier, docs, reportPath, hintCommands } = facts;
  const purpose = brokenClause(facts) ? 'To see which call went wrong:' : 'To get more help:';
  return [
    ...command('First', earlier?.command),
    ...advice('Read', docs),
    ...testAction(facts),
    ...debugActions(facts),
    ...advice('Report', reportPath),
    ...explained(purpose, command('More', hintCommands?.next)),
  ];
}

/** A run that TypeKV's debugger cannot show is repeated with a breakpoint. */
function debugActions({ repeat, debug }: FailureFacts): Action[] {
  if (debug === undefined && repeat?.kind === 'command') return breakpointAction(repeat);
  return [...repeatAction(repeat), ...command('Debug', debug)];
}

/** A report has its own places for the hints and the page. */
export function reportActions(report: FailureReport): Action[] {
  const { earlier, debug, seed, shownSeed } = report;
  const repeat = readReplay(report.replay);
  const purpose = 'This is a smaller run with the same failure. To repeat it:';
  return [
    ...command('First', earlier?.command),
    ...testAction(report),
    ...(seed === shownSeed ? repeatAction(repeat) : explained(purpose, repeatAction(repeat))),
    ...(debug === undefined && isSymptomFirst(report) ? breakpointAction(repeat) : command('Debug', debug)),
  ];
}

function testAction({ testPlace }: Pick<FailureFacts, 'testPlace'>): Action[] {
  return advice('Test', testPlace && `${testPlace.file}:${testPlace.line}`);
}

function repeatAction(repeat: Repeat | undefined): Action[] {
  return repeat?.kind === 'hidden test' ? advice('Repeat', NO_REPLAY) : command('Repeat', repeat?.command);
}

function breakpointAction(repeat: Repeat): Action[] {
  if (repeat.kind === 'hidden test') return [];
  const purpose = 'Set a breakpoint, and press F5 in VS Code. Or run this in a debugger:';
  return explained(purpose, command('Debug', `${repeat.command} --in-process`));
}

function command(label: Action['label'], text: string | undefined): Action[] {
  return text ? [{ label, text, isCommand: true }] : [];
}

function advice(label: Action['label'], text: string | undefined): Action[] {
  return text ? [{ label, text, isCommand: false }] : [];
}

function explained(purpose: string, actions: readonly Action[]): Action[] {
  return actions.map((action) => ({ ...action, purpose }));
}
