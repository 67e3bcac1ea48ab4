/** What a platform's export says about the work of a student, and which accounts belong to no student. */
import type { Identity, Platform } from '#teach/class/downloads/student';

import { wordsOf } from './headers';
import type { Person, Roster } from './roster';

/** Moodle's texts, in the languages in which `headers.ts` knows its worksheet. */
const STATUS_HEADER = /^(?:Status|Statut|Estado|Estatus|Stato)$/i;
const NO_SUBMISSION = [
  ...['No submission', 'Keine Abgabe', 'Pas de travail remis', 'Sin entrega', 'Sin envío', 'Nenhum envio'],
  'Consegna mancante',
];
const DRAFT = [
  ...['Draft (not submitted)', 'Entwurf (nicht abgegeben)', 'Brouillon (non remis)', 'Borrador (no enviado)'],
  ...['Rascunho (não enviado)', 'Bozza (non consegnato)'],
];

/** Moodle joins the state of the submission and its remarks with ` - `. See `col_status` of `assign_grading_table`. */
function statusOf({ headers }: Roster, { cells }: Person): string {
  const cell = cells[headers.findIndex((header) => STATUS_HEADER.test(header))] ?? '';
  return cell.split(/\s-(?:\s|$)/)[0]!.trim();
}

/**
 * The status in Moodle's worksheet or in Gradescope's scores of an assignment, unless it says that there is no work.
 * A status that we do not know may mean that there is some.
 */
export function statusOfWork(roster: Roster, person: Person): string | undefined {
  const status = statusOf(roster, person);
  if (status === '') return undefined;
  if (roster.format === 'moodle-worksheet') return NO_SUBMISSION.includes(status) ? undefined : status;
  const isFromGradescope = roster.headers.includes('Submission ID');
  return isFromGradescope && status !== 'Missing' ? status : undefined;
}

/** Moodle's download also has drafts. Only its worksheet tells them apart. */
export function hasDraft(roster: Roster, person: Person): boolean {
  return DRAFT.includes(statusOf(roster, person));
}

/** Whether this is the account with which an instructor sees the course as a student, by its name in a download. */
export function isTestAccount({ platform, name, id }: Identity & { readonly platform?: Platform }): boolean {
  if (platform === 'canvas') return ['studenttest', 'teststudent'].includes(wordsOf(name).join(''));
  return platform === 'blackboard' && id?.endsWith('_previewuser') === true;
}
