/**
 * The headers of the columns of a roster. The platforms write them in the language of the instructor, and people type
 * them in many ways. They are compared in lower case, without accents, spaces and punctuation.
 */
const HEADERS = {
  name:
    'name, full name, student, student name, students, vollständiger name, nom complet, nombre completo, ' +
    'nome completo, volledige naam, naam',
  firstName:
    'first name, first names, first, given name, given names, forename, forenames, student first name, vorname, ' +
    'prénom, nombre, nombres, nome, voornaam',
  lastName:
    'last name, last, surname, family name, student last name, nachname, familienname, nom, nom de famille, ' +
    'apellidos, apellido, sobrenome, cognome, achternaam',
  id:
    'id, student id, sid, user id, id number, student number, student no, sis user id, identifier, matrikelnummer, ' +
    "id-nummer, numéro d'identification, numéro étudiant, número de id, identificador, identifiant, identificativo, " +
    'org defined id, canvas user id',
  email:
    'email, email address, mail, student email, e-mail-adresse, adresse de courriel, courriel, dirección de correo, ' +
    'correo, correo electrónico, endereço de email, indirizzo email, e-mailadres',
  username:
    "username, sis login id, login id, netid, anmeldename, benutzername, nom d'utilisateur, nombre de usuario, " +
    'gebruikersnaam',
  login:
    'login, git, git login, git username, github, github login, github username, github user, github account, ' +
    'github handle, gitlab, gitlab login, gitlab username',
  repository:
    'repository, repo, repository url, repository address, repo url, git url, git repository, github url, ' +
    'github repository, github repo, student repository url, url',
  group: 'group, group name, team, team name, gruppe, groupe, grupo, gruppo, groep',
  handIn: 'hand-in',
  role: 'role',
  section: 'section',
  // Classroom 50
  githubId: 'github id',
  // Brightspace
  lineEnd: 'end-of-line indicator',
  // Blackboard
  access: 'last access, availability, letzter zugriff, verfügbarkeit, último acceso, disponibilidad, dernier accès',
  // Moodle's grade export
  exported: 'last downloaded from this course',
  // Moodle's grading worksheet
  grade: 'grade, bewertung, note, calificación, avaliação, nota, valutazione',
  gradeMax: 'maximum grade, bestwertung, note maximale, calificación máxima, nota máxima, valutazione massima',
  gradeModified:
    'last modified (grade), zuletzt geändert (bewertung), dernière modification (note), ' +
    'última modificación (calificación), última atualização (avaliação), ultima modifica (valutazione)',
} as const;

export type ColumnKind = keyof typeof HEADERS;

/** The words of a text, in lower case and without accents. */
export function wordsOf(text: string): string[] {
  const plain = text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[\u0300-\u036f]/g, '');
  return plain.match(/[\p{L}\p{M}\p{N}]+/gu) ?? [];
}

const KINDS = new Map(
  Object.entries(HEADERS).flatMap(([kind, headers]) =>
    headers.split(', ').map((header) => [wordsOf(header).join(''), kind as ColumnKind] as const),
  ),
);

/** What the column with this header contains, if the header is known. */
export function kindOf(header: string): ColumnKind | undefined {
  return KINDS.get(wordsOf(header).join(''));
}

/** The headers that are compared letter by letter: by a platform when it imports our file, or by our own code. */
const EXACT_HEADERS = [
  ...['SIS User ID', 'SIS Login ID', 'Section', 'Username', 'OrgDefinedId', 'End-of-Line Indicator', 'Identifier'],
  ...['Full name', 'Status', 'Allow submissions from', 'Due date', 'Cut-off date', 'Last modified (submission)'],
  ...['Grade', 'Last modified (grade)', 'ID', 'Bewertung', 'Zuletzt geändert (Bewertung)', 'Identifiant', 'Note'],
  ...['Dernière modification (note)', 'Identificador', 'Calificación', 'Última modificación (calificación)'],
];

/** A header as its platform spells it, even if somebody has changed its letter case or its punctuation. */
export function platformSpelling(header: string): string {
  return EXACT_HEADERS.find((each) => wordsOf(each).join('') === wordsOf(header).join('')) ?? header;
}

/** A title or other text may precede the header, which must be in these first lines. */
export const HEADER_LINES_MAX = 30;

/**
 * Finds the line and the delimiter that give the most known headers. So Excel's line `sep=;` is like any title. The
 * option `delimiter_auto` of csv-parse skips no title, and fails on letters outside of ASCII.
 *
 * @param meaningOf tells what the column with this header contains, if the header is known
 */
export function findHeader(
  lines: readonly string[],
  meaningOf: (header: string) => string | undefined,
): { readonly index: number; readonly delimiter: string } | undefined {
  let best = { index: 0, delimiter: ',', known: 0, columns: 0 };
  for (const [index, line] of lines.slice(0, HEADER_LINES_MAX).entries())
    for (const delimiter of [',', ';', '\t', '|']) {
      const cells = line.split(delimiter);
      const known = new Set(cells.map(meaningOf).filter((kind) => kind !== undefined)).size;
      const isWider = index === best.index && known === best.known && cells.length > best.columns;
      if (known > best.known || isWider) best = { index, delimiter, known, columns: cells.length };
    }
  return best.known > 0 ? best : undefined;
}
