/**
 * The headers of the columns of a roster. The platforms write them in the language of the instructor, and people type
 * them in many ways. They are compared in lower case, without accents, spaces and punctuation.
 */
const HEADERS = {
  name:
    'name, full name, student, student name, students, vollständiger name, nom complet, nombre completo, ' +
    'nome completo, volledige naam, naam',
  firstName: 'first name, first, given name, forename, vorname, prénom, nombre, nome, voornaam',
  lastName:
    'last name, last, surname, family name, nachname, nom, nom de famille, apellidos, apellido, sobrenome, cognome, ' +
    'achternaam',
  id:
    'id, student id, sid, user id, id number, student number, student no, sis user id, identifier, matrikelnummer, ' +
    "id-nummer, numéro d'identification, numéro étudiant, número de id, identificador, identifiant, identificativo, " +
    'org defined id',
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
