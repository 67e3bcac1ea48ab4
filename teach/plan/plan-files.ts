/** The texts of the two files of a plan. */
import type { DateTime } from 'luxon';

import { suiteOf } from '#grader/catalogue/suites';
import { endOfMinute, instantsOf, latestInstantOf, timeText } from '#teach/course/times';
import { pointsOf } from '#teach/markdown/tests-table';

import { type Unit, describeReadings, listPapers, markdownRows, partOf } from './units';
import { LABS, type Week } from './weeks';

export interface Plan {
  readonly zone: string;
  readonly labs: readonly string[];
  readonly weeks: readonly Week[];
}

const DUE_TIME = '23:59';
const LATE = { freeDays: 1, penalty: '10%', lastDay: 3 };

/** The labs before the last chosen one that are not chosen. Students' code runs on the reference of these labs. */
export function skippedLabs(labs: readonly string[]): readonly string[] {
  return LABS.slice(0, LABS.indexOf(labs.at(-1)!)).filter((lab) => !labs.includes(lab));
}

/** Each folder of parts is one assignment, because it is revealed as a whole. Its last week has the deadline. */
function assignmentsOf(weeks: readonly Week[]): readonly { name: string; points: number; week: Week }[] {
  const all = weeks.flatMap((week) => week.units.map((unit) => ({ name: partOf(unit).folder, week })));
  return all
    .filter(({ name }, i) => name !== all[i + 1]?.name)
    .map((each) => ({ ...each, points: pointsOf(suiteOf(each.name)) }));
}

/** The late days are per assignment, because Gradescope cannot apply a late budget. */
export function courseFile({ zone, labs, weeks }: Plan): string {
  const skipped = skippedLabs(labs).join(', ');
  const assume = ['# Later labs are graded on the reference of these skipped labs.', `assume: [${skipped}]`];
  const assignments = assignmentsOf(weeks).flatMap(({ name, points, week }, i) => [
    `  ${name}:`,
    `    parts: [${name}] # ${points} points`,
    `    deadline: ${deadlineText(week.due, zone)}`,
    ...(i === 0 ? FIRST_ASSIGNMENT : ['    late: *late']),
  ]);
  return [
    '# Keep this file private, because it will name students. For all settings, run: npx typekv docs course-file',
    `timezone: ${zone}`,
    ...(skipped === '' ? [] : assume),
    '# The score of an assignment is its points. For another weight, write: parts: { lab1: 20 }',
    'assignments:',
    ...assignments,
    '',
  ].join('\n');
}

const FIRST_ASSIGNMENT = [
  '    # After the free days, each started day costs the penalty. After the last day, work scores 0.',
  '    # The other assignments repeat this rule with *late.',
  `    late: &late { free-days: ${LATE.freeDays}, penalty: ${LATE.penalty}, last-day: ${LATE.lastDay} }`,
  '    # To fill an existing column of your gradebook, give its title.',
  '    # column: Lab 1',
  '    # students:',
  '    #   ada@example.edu: { extension: 2 days }',
];

/** Some countries change their clocks at midnight. On that day, the time needs an offset. */
function deadlineText(day: DateTime, zone: string): string {
  const text = `${day.toISODate()} ${DUE_TIME}`;
  if (instantsOf(text, zone)!.length === 1) return text;
  return timeText(endOfMinute(latestInstantOf(text.replace(' ', 'T'), zone)), zone);
}

/** Students read the schedule in a syllabus, so it links only to the papers. */
export function schedule({ zone, weeks }: Plan): string {
  const [classes, assignments] = [weeks.filter(({ units }) => units.length > 0), assignmentsOf(weeks)];
  const rows = weeks.map((week, i) => {
    if (!classes.includes(week)) return ['', dayText(week.day), 'No class', '', '', ''];
    const isNew = (unit: Unit): boolean => weeks.findIndex(({ units }) => units.includes(unit)) === i;
    const due = assignments.filter((each) => each.week === week).map(({ name }) => name);
    return [
      classes.indexOf(week) + 1,
      dayText(week.day),
      week.units.map((unit) => (isNew(unit) ? unit.title : `${unit.title}, continued`)).join('; '),
      week.units.filter(isNew).map(describeReadings).join('; '),
      week.units.map(({ part, tasks }) => (tasks === undefined ? part : `${part}, ${tasks}`)).join('; '),
      due.length === 0 ? '' : `**${due.join(' and ')}:** ${dayText(week.due)}`,
    ];
  });
  const units = [...new Set(weeks.flatMap((week) => week.units))];
  const points = assignments.map((each) => `${each.name} has ${each.points}`);
  return `# Schedule

${markdownRows(['Week', 'Date', 'Lecture', 'Reading', 'Lab', 'Due'], rows)}

Points: ${new Intl.ListFormat('en').format(points)}.

Work is due at ${DUE_TIME} in the time zone ${zone}. A started day counts as a whole late day.
For each assignment, ${LATE.freeDays} late day is free, and each further one costs ${LATE.penalty} of your score.
Work that is missing or more than ${LATE.lastDay} days late scores 0.

In your project, \`npx typekv docs ${units[0]!.part}\` opens the first lesson,
and \`npx typekv hand-in\` writes the file to submit.

## What you will be able to do

${units.map(({ title, goal }) => `- **${title}:** ${goal}.`).join('\n')}

## Readings

${listPapers(units)}
`;
}

export function dayText(day: DateTime): string {
  return day.toFormat('EEE d MMM yyyy');
}
